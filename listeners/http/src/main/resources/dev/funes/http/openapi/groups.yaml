paths:
  /api/v1/groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: Lists the consumer groups
      description: >-
        Names, states and member counts are current unless stale is true. The lag comes from the latest sample, which is a few
        seconds old.
      parameters:
        - {$ref: "#/components/parameters/Search"}
        - {name: state, in: query, schema: {$ref: "#/components/schemas/GroupState"}, description: Selects the groups in this state.}
        - {name: sort, in: query, schema: {type: string, enum: [name, state, memberCount, lagRecords, lagMillis, recordsPerSecond], default: name}, description: The field to sort by. Unknown values come last.}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of groups.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    get:
      operationId: getGroup
      tags: [groups]
      summary: Describes a consumer group
      responses:
        "200":
          description: The group.
          content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: "Deletes a group without members, with its offsets, history and bookmarks"
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/pause:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    post:
      operationId: pauseGroup
      tags: [groups]
      summary: Stops delivery to all members
      description: >-
        A classic group cannot be paused.
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/resume:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    post:
      operationId: resumeGroup
      tags: [groups]
      summary: Resumes delivery
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/partitions:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    get:
      operationId: listGroupPartitions
      tags: [groups]
      summary: Lists the partitions that a group subscribes to or has an offset for
      parameters:
        - {name: topic, in: query, schema: {type: string}, description: Selects one topic.}
        - {name: sort, in: query, schema: {type: string, enum: [partition, lagRecords, lagMillis], default: partition}, description: The field to sort by. Unknown values come last.}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of partitions.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupPartitionList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/offsets:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    get:
      operationId: getOffsets
      tags: [offsets]
      summary: "Returns the committed offsets, now or at an earlier point"
      description: >-
        Give at most one of timeMillis, historyId and bookmark. Offsets are ordered by topic and partition. A group that does
        not exist has no current offsets.
      parameters:
        - {name: topic, in: query, schema: {type: array, items: {type: string}}, description: Selects topics. May be repeated.}
        - {name: timeMillis, in: query, schema: {type: integer, format: int64}, description: The offsets at this time.}
        - {name: historyId, in: query, schema: {type: integer, format: int64}, description: The offsets just after this history entry. 0 is before the first entry.}
        - {name: bookmark, in: query, schema: {type: string}, description: The offsets in this bookmark.}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of offsets.
          content: {application/json: {schema: {$ref: "#/components/schemas/OffsetList"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: commitOffsets
      tags: [offsets]
      summary: Commits offsets atomically
      description: >-
        Creates the group if necessary. Fails with NOT_OWNER if a member owns one of the partitions.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OffsetCommit"}
            example: {offsets: [{topic: orders, partition: 0, offset: 42}]}
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/history:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    get:
      operationId: getOffsetHistory
      tags: [offsets]
      summary: "Returns the changes of the committed offsets, newest first"
      description: >-
        A page may have fewer entries than limit although older ones exist. Continue until nextBefore is null.
      parameters:
        - {name: before, in: query, schema: {type: integer, format: int64}, description: Selects the entries older than this id.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: The maximum number of entries.}
        - {name: resetsOnly, in: query, schema: {type: boolean}, description: Omits commits.}
        - {name: changesLimit, in: query, schema: {type: integer, minimum: 0, maximum: 20000, default: 100}, description: The maximum number of changes listed in each entry.}
      responses:
        "200":
          description: One page of the history.
          content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/reset:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    post:
      operationId: resetOffsets
      tags: [offsets]
      summary: Resets committed offsets atomically
      description: >-
        Running members release their partitions and resume from the new offsets. The members of a classic group must be stopped
        first. A target outside the log is clamped. After UNKNOWN_OUTCOME the reset may still complete, and then appears in the
        history.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Reset"}
            example: {to: time, timeMillis: 1767225600000, topics: [{topic: orders}], dryRun: true}
      responses:
        "200":
          description: The old and new offsets.
          content: {application/json: {schema: {$ref: "#/components/schemas/ResetResult"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/undo:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    post:
      operationId: undoReset
      tags: [offsets]
      summary: "Undoes the latest reset, import, copy or deletion of offsets"
      description: >-
        Each affected partition gets exactly the offset that it had before, which overwrites later commits. A second undo
        reverts the operation before that.
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Undo"}
            example: {historyId: 17}
      responses:
        "200":
          description: The old and new offsets.
          content: {application/json: {schema: {$ref: "#/components/schemas/ResetResult"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/bookmarks:
    parameters:
      - {$ref: "#/components/parameters/Group"}
    get:
      operationId: listBookmarks
      tags: [offsets]
      summary: "Lists the bookmarks of a group, newest first"
      description: >-
        The route for offsets returns the offsets in a bookmark.
      responses:
        "200":
          description: All bookmarks.
          content: {application/json: {schema: {$ref: "#/components/schemas/BookmarkList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/groups/{group}/bookmarks/{name}:
    parameters:
      - {$ref: "#/components/parameters/Group"}
      - {name: name, in: path, required: true, schema: {type: string}, description: "1 to 249 characters of [a-zA-Z0-9._-]."}
    put:
      operationId: putBookmark
      tags: [offsets]
      summary: Saves the current committed offsets under a name
      parameters:
        - {name: replace, in: query, schema: {type: boolean}, description: Overwrites a bookmark of this name instead of failing with BOOKMARK_EXISTS.}
      responses:
        "200":
          description: The bookmark.
          content: {application/json: {schema: {$ref: "#/components/schemas/Bookmark"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteBookmark
      tags: [offsets]
      summary: Deletes a bookmark
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    GroupState:
      type: string
      enum: [empty, stable, rebalancing, resetting, paused]
    GroupList:
      type: object
      required: [total, sampleTimeMillis, stale, groups]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        sampleTimeMillis: {type: [integer, "null"], format: int64, description: When the figures were sampled. Null before the first sample.}
        stale: {type: boolean, description: True if a coordinator did not respond. The list then comes from the latest sample and may be incomplete.}
        groups: {type: array, items: {$ref: "#/components/schemas/GroupSummary"}}
    GroupSummary:
      type: object
      description: The lag is null until the group has been sampled.
      required: [name, state, memberCount, lagRecords, lagMillis, recordsPerSecond, topics]
      properties:
        name: {type: string}
        state: {$ref: "#/components/schemas/GroupState"}
        memberCount: {type: integer}
        lagRecords: {type: [integer, "null"], format: int64, description: The records that the group can still read.}
        lagMillis: {type: [integer, "null"], format: int64, description: The age of the oldest unread record. 0 without lag.}
        recordsPerSecond: {type: [number, "null"], description: Records committed per second.}
        topics: {type: array, items: {type: string}, description: Ordered by name.}
    Group:
      type: object
      required: [name, kind, state, paused, generation, coordinator, assignor, lagRecords, lagMillis, recordsPerSecond, members, topics]
      properties:
        name: {type: string}
        kind: {type: string, enum: [native, classic], description: The members of a classic group use Kafka's classic protocol.}
        state: {$ref: "#/components/schemas/GroupState"}
        paused: {type: boolean}
        generation: {type: integer, format: int64}
        coordinator: {type: integer, description: A node id.}
        assignor: {type: [string, "null"], description: Such as balanced or range. Null without members.}
        lagRecords: {type: [integer, "null"], format: int64, description: The records that the group can still read.}
        lagMillis: {type: [integer, "null"], format: int64, description: The age of the oldest unread record. 0 without lag.}
        recordsPerSecond: {type: number, description: Records committed per second.}
        members: {type: array, items: {$ref: "#/components/schemas/GroupMember"}}
        topics: {type: array, items: {$ref: "#/components/schemas/GroupTopic"}, description: Ordered by name.}
    GroupMember:
      type: object
      required: [memberId, instanceId, clientId, host, zone, topics, topicPattern, connected, joinedMillis, partitionCount, lagRecords]
      properties:
        memberId: {type: string}
        instanceId: {type: [string, "null"]}
        clientId: {type: [string, "null"]}
        host: {type: [string, "null"]}
        zone: {type: [string, "null"]}
        topics: {type: array, items: {type: string}, description: The subscription.}
        topicPattern: {type: [string, "null"]}
        connected: {type: boolean}
        joinedMillis: {type: [integer, "null"], format: int64}
        partitionCount: {type: integer, description: The partitions that the member owns.}
        lagRecords: {type: [integer, "null"], format: int64, description: The lag of those partitions.}
    GroupTopic:
      type: object
      description: "The lag covers the partitions whose lag is known, and is null if there are none."
      required: [topic, partitionCount, lagRecords, lagMillis, recordsPerSecond, outOfRangeCount]
      properties:
        topic: {type: string}
        partitionCount: {type: integer, description: The partitions that the group subscribes to or has an offset for.}
        lagRecords: {type: [integer, "null"], format: int64, description: The records that the group can still read.}
        lagMillis: {type: [integer, "null"], format: int64, description: The age of the oldest unread record. 0 without lag.}
        recordsPerSecond: {type: number, description: Records committed per second.}
        outOfRangeCount: {type: integer, description: The partitions in which unread records have been deleted.}
    GroupPartitionList:
      type: object
      required: [total, partitions]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        partitions: {type: array, items: {$ref: "#/components/schemas/GroupPartition"}}
    GroupPartition:
      type: object
      required: [topic, partition, memberId, revoking, committedOffset, commitTimeMillis, startOffset, endOffset, lagRecords, lagMillis, recordsPerSecond, outOfRange]
      properties:
        topic: {type: string}
        partition: {type: integer}
        memberId: {type: [string, "null"], description: The owner.}
        revoking: {type: boolean, description: True while the owner has yet to release the partition.}
        committedOffset: {type: [integer, "null"], format: int64}
        commitTimeMillis: {type: [integer, "null"], format: int64}
        startOffset: {type: [integer, "null"], format: int64}
        endOffset: {type: [integer, "null"], format: int64}
        lagRecords: {type: [integer, "null"], format: int64, description: The records that the group can still read.}
        lagMillis: {type: [integer, "null"], format: int64, description: The age of the oldest unread record. 0 without lag.}
        recordsPerSecond: {type: number, description: Records committed per second.}
        outOfRange: {type: boolean, description: True if unread records have been deleted.}
    OffsetList:
      type: object
      required: [total, offsets]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        offsets: {type: array, items: {$ref: "#/components/schemas/CommittedOffset"}}
    CommittedOffset:
      type: object
      required: [topic, partition, offset, commitTimeMillis, metadata]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64, description: The offset of the next record to read.}
        commitTimeMillis: {type: [integer, "null"], format: int64}
        metadata: {type: [string, "null"]}
    OffsetCommit:
      type: object
      required: [offsets]
      properties:
        offsets: {type: array, items: {$ref: "#/components/schemas/NewOffset"}, description: "1 to 10,000."}
    NewOffset:
      type: object
      required: [topic, partition, offset]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64, description: The offset of the next record to read.}
        metadata: {type: [string, "null"], description: "At most 4,096 bytes."}
    History:
      type: object
      required: [entries, nextBefore, undoableId]
      properties:
        entries: {type: array, items: {$ref: "#/components/schemas/HistoryEntry"}}
        nextBefore: {type: [integer, "null"], format: int64, description: The value of before for the next page. Null on the last page.}
        undoableId: {type: [integer, "null"], format: int64, description: The entry that an undo would revert now. It may be on another page.}
    HistoryEntry:
      type: object
      required: [id, timeMillis, cause, memberId, undoneId, undoneById, undoable, forwardRecords, backwardRecords, changeCount, changes]
      properties:
        id: {type: integer, format: int64}
        timeMillis: {type: integer, format: int64}
        cause: {type: string, enum: [commit, reset, undo, import, copy, delete]}
        memberId: {type: [string, "null"], description: The member that committed.}
        undoneId: {type: [integer, "null"], format: int64, description: "For an undo, the entry that it reverted."}
        undoneById: {type: [integer, "null"], format: int64, description: The undo that reverted this entry.}
        undoable: {type: boolean, description: True if id is undoableId.}
        forwardRecords: {type: integer, format: int64, description: The sum of the forward moves. A partition without an old or a new offset does not count.}
        backwardRecords: {type: integer, format: int64, description: "The sum of the backward moves, as a positive number."}
        changeCount: {type: integer, description: The number of changes before changesLimit is applied.}
        changes: {type: array, items: {$ref: "#/components/schemas/OffsetChange"}}
    OffsetChange:
      type: object
      required: [topic, partition, fromOffset, toOffset]
      properties:
        topic: {type: string, description: (deleted topic ID) if the topic has been deleted.}
        partition: {type: integer}
        fromOffset: {type: [integer, "null"], format: int64}
        toOffset: {type: [integer, "null"], format: int64}
    Reset:
      type: object
      description: "Each value of to, except start and end, requires one of the fields that follow it."
      required: [to]
      properties:
        to: {type: string, enum: [start, end, time, offset, shift, bookmark, history]}
        timeMillis: {type: integer, format: int64, description: For time. The first record with this timestamp or a later one.}
        offset: {type: integer, format: int64, description: For offset. The same offset in every partition.}
        shiftBy: {type: integer, format: int64, description: For shift. May be negative. A group with members must be paused first.}
        bookmark: {type: string, description: For bookmark. Partitions that are not in it do not change.}
        historyId: {type: integer, format: int64, description: "For history. The offsets just after this entry. Partitions that had none then, and topics that the principal may not describe, do not change."}
        topics: {type: array, items: {$ref: "#/components/schemas/ResetTopic"}, description: "Absent selects every partition with a committed offset, or every partition in the bookmark or at the history entry. An empty list is rejected."}
        dryRun: {type: boolean, description: Returns the result but changes nothing.}
    ResetTopic:
      type: object
      required: [topic]
      properties:
        topic: {type: string}
        partitions: {type: array, items: {type: integer}, description: Absent selects all partitions. An empty list is rejected.}
    Undo:
      type: object
      properties:
        historyId: {type: integer, format: int64, description: The entry to revert. The request fails with OFFSET_CONFLICT if an undo would revert another entry.}
        dryRun: {type: boolean, description: Returns the result but changes nothing.}
    ResetResult:
      type: object
      required: [dryRun, historyId, undoneId, readAgainRecords, skippedRecords, partitions]
      properties:
        dryRun: {type: boolean}
        historyId: {type: [integer, "null"], format: int64, description: The new history entry. Null for a dry run.}
        undoneId: {type: [integer, "null"], format: int64, description: "For an undo, the entry that it reverts."}
        readAgainRecords: {type: integer, format: int64}
        skippedRecords: {type: integer, format: int64}
        partitions: {type: array, items: {$ref: "#/components/schemas/ResetPartition"}, description: Ordered by topic and partition.}
    ResetPartition:
      type: object
      required: [topic, partition, fromOffset, toOffset, requestedOffset, startOffset, endOffset, readAgainRecords, skippedRecords]
      properties:
        topic: {type: string}
        partition: {type: integer}
        fromOffset: {type: [integer, "null"], format: int64, description: Null if there was no committed offset.}
        toOffset: {type: [integer, "null"], format: int64, description: Null if the committed offset is deleted.}
        requestedOffset: {type: [integer, "null"], format: int64, description: "The requested offset, if it was clamped."}
        startOffset: {type: integer, format: int64}
        endOffset: {type: integer, format: int64}
        readAgainRecords: {type: integer, format: int64}
        skippedRecords: {type: integer, format: int64}
    BookmarkList:
      type: object
      required: [bookmarks]
      properties:
        bookmarks: {type: array, items: {$ref: "#/components/schemas/Bookmark"}}
    Bookmark:
      type: object
      required: [name, timeMillis, partitionCount, topics]
      properties:
        name: {type: string}
        timeMillis: {type: integer, format: int64}
        partitionCount: {type: integer}
        topics: {type: array, items: {type: string}}
