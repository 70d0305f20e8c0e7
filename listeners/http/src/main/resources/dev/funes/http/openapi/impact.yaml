paths:
  /api/v1/impact:
    post:
      operationId: assessChanges
      tags: [topics]
      summary: Shows what changes would delete, who has not read it, and what refers to it
      description: Changes nothing. It needs DESCRIBE on what each change names, or DESCRIBE_CONFIGS on the cluster for a policy.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [changes]
              properties:
                changes: {type: array, minItems: 1, maxItems: 50000, items: {$ref: "#/components/schemas/ProposedChange"}}
            example: {changes: [{action: alter-topic, name: orders, configs: {retention.ms: "3600000"}}]}
      responses:
        "200":
          description: The effect of all the changes together.
          content: {application/json: {schema: {$ref: "#/components/schemas/Impact"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    ProposedChange:
      type: object
      required: [action, name]
      properties:
        action: {type: string, enum: [alter-topic, promote-mirror, trim-topic, delete-topic, create-queue, alter-queue, purge-queue, delete-queue, delete-exchange, delete-group, set-policy, delete-policy]}
        name: {type: string}
        configs: {type: object, additionalProperties: {type: [string, number, boolean, "null"]}, description: "For alter-topic. Null returns a config to its default."}
        settings: {$ref: "#/components/schemas/QueueChange"}
        before:
          type: array
          description: For trim-topic, the first offsets to keep.
          items: {type: object, required: [partition, offset], properties: {partition: {type: integer}, offset: {type: integer, format: int64}}}
        topic: {type: string, description: "For create-queue."}
        virtualHost: {type: string, description: "For delete-exchange, set-policy and delete-policy."}
        operator: {type: boolean, description: "For set-policy and delete-policy. True for an operator policy."}
        policy: {type: object, additionalProperties: true, description: "For set-policy: pattern, definition, apply-to and priority, as in RabbitMQ's management API."}
    Impact:
      type: object
      description: Each list has at most 200 entries. The wording of descriptions and notes may change.
      required: [incomplete, losses, consumers, references, notes]
      properties:
        incomplete: {type: boolean, description: "True if records may be lost that could not be counted."}
        losses: {type: array, items: {$ref: "#/components/schemas/RecordLoss"}}
        consumers:
          type: array
          items:
            type: object
            required: [resource, count, description]
            properties:
              resource: {$ref: "#/components/schemas/AffectedResource"}
              count: {type: integer}
              description: {type: string}
        references:
          type: array
          items:
            type: object
            required: [source, relation, target, description]
            properties:
              source: {$ref: "#/components/schemas/AffectedResource"}
              relation: {type: string, description: "dead-letters, alternate, subscription, binding or storage."}
              target: {$ref: "#/components/schemas/AffectedResource"}
              description: {type: string}
        notes: {type: array, items: {type: string}}
    RecordLoss:
      type: object
      required: [resource, cause, records, upperBound, sideEffect, unread, description]
      properties:
        resource: {$ref: "#/components/schemas/AffectedResource"}
        cause: {type: string, description: "deletion, trim, purge, retention, expiry, compaction, ttl, length-limit, unroutable or filter."}
        records: {type: integer, format: int64}
        upperBound: {type: boolean}
        sideEffect: {type: boolean, description: "False for a deletion, a trim and a purge."}
        unread:
          type: array
          description: The 10 readers that would miss the most.
          items:
            type: object
            required: [reader, records, description]
            properties:
              reader: {$ref: "#/components/schemas/AffectedResource"}
              records: {type: integer, format: int64}
              description: {type: string}
        description: {type: string}
    AffectedResource:
      type: object
      required: [kind, name, virtualHost]
      properties:
        kind: {type: string, description: "topic, queue, exchange or group."}
        name: {type: string, description: "Empty if the caller may not describe it."}
        virtualHost: {type: string, description: "Empty for the default one."}
