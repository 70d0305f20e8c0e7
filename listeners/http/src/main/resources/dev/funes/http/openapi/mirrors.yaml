paths:
  /api/v1/mirrors:
    get:
      operationId: listMirrors
      tags: [topics]
      summary: Lists the mirrors, with what their copiers last reported
      description: >-
        A mirror is a read-only topic that holds a copy of another one at the same offsets.
        Omits topics that the principal may not describe.
      parameters:
        - {name: topic, in: query, schema: {type: string}, description: "Only the mirror with exactly this name."}
        - {$ref: "#/components/parameters/Search"}
        - {name: sort, in: query, schema: {type: string, enum: [topic, state, lag, stoppedPartitions], default: topic}, description: "The field to sort by."}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of mirrors.
          content: {application/json: {schema: {$ref: "#/components/schemas/MirrorList"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    MirrorList:
      type: object
      required: [total, mirrors]
      properties:
        total: {type: integer, description: "The number of mirrors before paging."}
        mirrors: {type: array, items: {$ref: "#/components/schemas/Mirror"}}
    Mirror:
      type: object
      required: [topic, source, state, lag, stoppedPartitions, reportedMillis, errors]
      properties:
        topic: {type: string}
        source: {type: string, description: "Where the records come from, such as the source's address."}
        state:
          type: string
          enum: [copying, stopped, inactive, fenced]
          description: "stopped: a partition cannot be copied. inactive: no copier has reported for a minute. fenced: a promotion has begun."
        lag: {type: integer, format: int64, description: "The offsets of the source that were not copied yet, over all partitions."}
        stoppedPartitions: {type: integer}
        reportedMillis: {type: integer, format: int64, description: "The time of the latest report, or else of the mirror's creation."}
        errors: {type: array, items: {type: string}, description: "Why partitions are stopped, for up to five of them."}
