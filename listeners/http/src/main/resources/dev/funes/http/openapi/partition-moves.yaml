paths:
  /api/v1/partition-moves:
    get:
      operationId: listPartitionMoves
      tags: [cluster]
      summary: Lists the unfinished moves of partitions between Raft groups
      description: Requires DESCRIBE on the cluster, and a quorum of the metadata. The moves are in the order in which they run.
      parameters:
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of moves.
          content: {application/json: {schema: {$ref: "#/components/schemas/PartitionMoveList"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    PartitionMoveList:
      type: object
      required: [total, moves]
      properties:
        total: {type: integer, description: "The number of moves before paging."}
        moves: {type: array, items: {$ref: "#/components/schemas/PartitionMove"}}
    PartitionMove:
      type: object
      required: [topic, partition, fromRaftGroup, toRaftGroup, phase, bytesPerSecond, copiedBytes, totalBytes, problem]
      properties:
        topic: {type: [string, "null"], description: "Null without DESCRIBE on the topic."}
        partition: {type: integer}
        fromRaftGroup: {type: integer}
        toRaftGroup: {type: integer}
        phase:
          type: string
          enum: [waiting, copying, switched, cancelled]
          description: >-
            waiting: the move has not begun. copying: the partition is in the source, and is being copied.
            switched: it is in the target, and the source has yet to delete it. cancelled: it stays in the source, and the target has yet to delete its copy.
        bytesPerSecond: {type: [integer, "null"], format: int64, description: "The limit of the copying. Null means the catch-up-bytes-per-second of the source's leader."}
        copiedBytes: {type: integer, format: int64}
        totalBytes: {type: [integer, "null"], format: int64, description: "The size of the partition's local segments, if known."}
        problem: {type: [string, "null"], description: "Why the last attempt failed, or why the move cannot continue. The cluster keeps retrying."}
