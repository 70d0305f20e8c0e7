paths:
  /api/v1/topics:
    get:
      operationId: listTopics
      tags: [topics]
      summary: Lists the topics
      description: >-
        The names are current unless stale is true. The figures come from the latest sample, which is a few seconds old, and are
        null until a new topic has been sampled. lagRecords sorts by the largest lag among the groups of a topic.
      parameters:
        - {$ref: "#/components/parameters/Search"}
        - {name: hideStorage, in: query, schema: {type: boolean, default: false}, description: "Leaves out the topics of exchanges, those that were created for queues, and internal ones."}
        - {name: sort, in: query, schema: {type: string, enum: [name, partitionCount, sizeBytes, recordCount, producedRecords, producedBytes, fetchedRecords, fetchedBytes, lagRecords], default: name}, description: The field to sort by. Unknown values come last.}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of topics.
          content: {application/json: {schema: {$ref: "#/components/schemas/TopicList"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createTopic
      tags: [topics]
      summary: Creates a topic
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewTopic"}
            example: {name: orders, partitionCount: 6, configs: {retention.ms: "86400000"}}
      responses:
        "201":
          description: The new topic.
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/topics/{topic}:
    parameters:
      - {$ref: "#/components/parameters/Topic"}
    get:
      operationId: getTopic
      tags: [topics]
      summary: Describes a topic
      responses:
        "200":
          description: The topic.
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: alterTopic
      tags: [topics]
      summary: Changes configs or adds partitions
      description: >-
        Both parts are validated before either is applied. If only the configs could be changed, the error is 409
        PARTIALLY_WRITTEN, and the request may be repeated. Adding partitions changes the partition of most keys.
      parameters:
        - name: allowDataLoss
          in: query
          description: Without it, a change of `cleanup.policy` fails if it would delete records.
          schema: {type: boolean, default: false}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TopicChange"}
            example: {partitionCount: 12, configs: {retention.ms: "3600000", retention.bytes: null}}
      responses:
        "200":
          description: The changed topic.
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteTopic
      tags: [topics]
      summary: Deletes a topic with its records and committed offsets
      parameters:
        - {name: id, in: query, schema: {type: integer, format: int64}, description: "Deletes the topic only if it has this id, and fails with UNKNOWN_TOPIC otherwise."}
        - {name: force, in: query, schema: {type: boolean, default: false}, description: "Deletes the topic even if its queues, its exchange or its subscribers still need it."}
      responses:
        "204": {description: Done.}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/topics/{topic}/partitions:
    parameters:
      - {$ref: "#/components/parameters/Topic"}
    get:
      operationId: listPartitions
      tags: [topics]
      summary: Lists the partitions of a topic
      parameters:
        - {name: sort, in: query, schema: {type: string, enum: [partition, sizeBytes, recordCount, leader], default: partition}, description: The field to sort by. Unknown values come last.}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of partitions.
          content: {application/json: {schema: {$ref: "#/components/schemas/PartitionList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/topics/{topic}/trim:
    parameters:
      - {$ref: "#/components/parameters/Topic"}
    post:
      operationId: trimTopic
      tags: [topics]
      summary: Deletes the records before a position
      description: Needs DELETE on the topic. It is not atomic across partitions.
      parameters:
        - {name: id, in: query, schema: {type: integer, format: int64, minimum: 1}, description: Trims the topic only if it has this id.}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TopicTrim"}
            example: {before: [{partition: 0, offset: 1200}]}
      responses:
        "200":
          description: The offsets of the selected partitions.
          content: {application/json: {schema: {$ref: "#/components/schemas/TopicTrimmed"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    TopicTrim:
      type: object
      description: Give exactly one of before, beforeMillis and all.
      properties:
        before:
          type: array
          description: The first offsets to keep.
          items: {type: object, required: [partition, offset], properties: {partition: {type: integer}, offset: {type: integer, format: int64}}}
        beforeMillis: {type: integer, format: int64, minimum: 0, description: Trims each partition to its first record with this timestamp or a later one.}
        all: {type: boolean, description: True deletes all records.}
        dryRun: {type: boolean, description: "True returns the same response, but deletes nothing."}
    TopicTrimmed:
      type: object
      required: [partitions]
      properties:
        partitions:
          type: array
          items:
            type: object
            required: [partition, previousStartOffset, startOffset, endOffset]
            properties:
              partition: {type: integer}
              previousStartOffset: {type: integer, format: int64}
              startOffset: {type: integer, format: int64}
              endOffset: {type: integer, format: int64}
    TopicList:
      type: object
      required: [total, sampleTimeMillis, stale, topics]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        sampleTimeMillis: {type: [integer, "null"], format: int64, description: When the figures were sampled. Null before the first sample.}
        stale: {type: boolean, description: True if the metadata leader did not respond. The list is then what this node last knew.}
        topics: {type: array, items: {$ref: "#/components/schemas/TopicSummary"}}
    TopicSummary:
      type: object
      required: [name, id, partitionCount, cleanupPolicy, sizeBytes, remoteBytes, recordCount, rates, groups]
      properties:
        name: {type: string}
        id: {type: integer, format: int64, description: A re-created topic has another id.}
        partitionCount: {type: integer}
        cleanupPolicy: {type: [string, "null"], description: "The config cleanup.policy: a comma-separated list of compact and delete. Null without DESCRIBE_CONFIGS on the topic."}
        sizeBytes: {type: [integer, "null"], format: int64, description: The size of one replica.}
        remoteBytes: {type: [integer, "null"], format: int64, description: "The size of the segments that are only in the object store, which sizeBytes does not include."}
        recordCount: {type: [integer, "null"], format: int64, description: The stored records. Compacted records and transaction markers do not count.}
        rates: {oneOf: [{$ref: "#/components/schemas/Rates"}, {type: "null"}]}
        groups: {type: array, items: {$ref: "#/components/schemas/TopicGroup"}, description: "The groups that read the topic, the largest lag first."}
    Topic:
      type: object
      required: [name, id, partitionCount, cleanupPolicy, sizeBytes, remoteBytes, recordCount, rates, groups, leaderlessPartitionCount, configs, schema]
      properties:
        name: {type: string}
        id: {type: integer, format: int64, description: A re-created topic has another id.}
        partitionCount: {type: integer}
        cleanupPolicy: {type: [string, "null"], description: "The config cleanup.policy: a comma-separated list of compact and delete. Null without DESCRIBE_CONFIGS on the topic."}
        sizeBytes: {type: [integer, "null"], format: int64, description: The size of one replica.}
        remoteBytes: {type: [integer, "null"], format: int64, description: "The size of the segments that are only in the object store, which sizeBytes does not include."}
        recordCount: {type: [integer, "null"], format: int64, description: The stored records. Compacted records and transaction markers do not count.}
        rates: {oneOf: [{$ref: "#/components/schemas/Rates"}, {type: "null"}]}
        groups: {type: array, items: {$ref: "#/components/schemas/TopicGroup"}, description: "The groups that read the topic, the largest lag first."}
        leaderlessPartitionCount: {type: integer, description: The partitions for which this node knows no leader.}
        configs: {type: array, items: {$ref: "#/components/schemas/TopicConfig"}, description: "The configs that have an effect, and any others that are set. Ordered by name. Empty without DESCRIBE_CONFIGS on the topic."}
        schema: {oneOf: [{$ref: "#/components/schemas/TopicSchema"}, {type: "null"}]}
        keySubject: {type: [string, "null"], description: "NAME-key, if that subject exists."}
        valueSubject: {type: [string, "null"], description: "NAME-value, if that subject exists and the topic has no schema."}
    TopicSchema:
      type: object
      description: What the values of a topic must match. The configs schema.subject and schema.mode set it.
      required: [subject, mode]
      properties:
        subject: {type: string}
        mode: {type: string, enum: [framed, plain], description: "A framed value starts with a zero byte and the id of a version. A plain value matches the latest version."}
    TopicGroup:
      type: object
      description: The lag of one consumer group on this topic.
      required: [group, state, memberCount, lagRecords, lagMillis, recordsPerSecond]
      properties:
        group: {type: string}
        state: {$ref: "#/components/schemas/GroupState"}
        memberCount: {type: integer}
        lagRecords: {type: [integer, "null"], format: int64, description: The records that the group can still read.}
        lagMillis: {type: [integer, "null"], format: int64, description: The age of the oldest unread record. 0 without lag.}
        recordsPerSecond: {type: [number, "null"], description: Records committed per second.}
    TopicConfig:
      type: object
      required: [name, value, defaultValue, explicit, description]
      properties:
        name: {type: string, description: "Kafka's name, such as retention.ms."}
        value: {type: [string, "null"], description: The value in effect. Null if the limit of the node applies.}
        defaultValue: {type: [string, "null"]}
        explicit: {type: boolean, description: True if the config is set on this topic.}
        description: {type: string}
    NewTopic:
      type: object
      required: [name]
      properties:
        name: {type: string, description: "1 to 249 characters of [a-zA-Z0-9._-]."}
        partitionCount: {type: integer, minimum: 1, description: 1 if absent.}
        configs: {type: object, additionalProperties: {type: [string, number, boolean]}}
    TopicChange:
      type: object
      description: At least one field is required.
      properties:
        partitionCount: {type: integer, description: The new total. It cannot decrease.}
        configs: {type: object, additionalProperties: {type: [string, number, boolean, "null"]}, description: Null returns a config to its default. Configs that are not listed do not change.}
    PartitionList:
      type: object
      required: [total, partitions]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        partitions: {type: array, items: {$ref: "#/components/schemas/Partition"}}
    Partition:
      type: object
      required: [partition, raftGroup, leader, replicas, startOffset, endOffset, recordCount, sizeBytes, localStartOffset, remoteBytes]
      properties:
        partition: {type: integer}
        raftGroup: {type: integer}
        leader: {type: [integer, "null"], description: A node id.}
        replicas: {type: array, items: {type: integer}, description: "Node ids, the preferred leader first."}
        startOffset: {type: [integer, "null"], format: int64}
        endOffset: {type: [integer, "null"], format: int64}
        recordCount: {type: [integer, "null"], format: int64}
        sizeBytes: {type: [integer, "null"], format: int64}
        localStartOffset: {type: [integer, "null"], format: int64, description: The first offset on the nodes. Earlier records are only in the object store.}
        remoteBytes: {type: [integer, "null"], format: int64, description: The size of the segments that are only in the object store. sizeBytes does not include it.}
