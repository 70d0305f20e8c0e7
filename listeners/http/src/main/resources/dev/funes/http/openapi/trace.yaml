paths:
  /api/v1/topics/{topic}/trace:
    parameters:
      - {$ref: "#/components/parameters/RecordsTopic"}
    post:
      operationId: traceMessages
      tags: [records]
      summary: Finds messages, and shows their state in every group and queue
      description: >-
        Changes nothing. One request searches for about a second, starting with the newest records of each partition,
        so a page can be empty. To continue, repeat the request with `cursor` set to `next`.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/TraceQuery"}
            example: {key: order-2992}
      responses:
        "200":
          description: One page of matches.
          content: {application/json: {schema: {$ref: "#/components/schemas/TracePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/topics/{topic}/lookup:
    parameters:
      - {$ref: "#/components/parameters/RecordsTopic"}
    get:
      operationId: lookUpKey
      tags: [records]
      summary: Returns the latest committed record of a key
      description: >-
        Fails with 404 and UNKNOWN_KEY if the key has no record or was deleted, and with 410 if the value that `at` asks
        for may have been removed.
      parameters:
        - {name: key, in: query, schema: {type: string}, description: "The key, or its decoded form. Required without keyBase64."}
        - {name: keyBase64, in: query, schema: {type: string, contentEncoding: base64}, description: "The bytes of the key."}
        - {name: partition, in: query, schema: {type: integer, minimum: 0}, description: "Searches only this partition."}
        - {name: at, in: query, schema: {type: string, default: end}, description: "Considers only the records before this position: a time such as @-1h, an offset, or -N."}
        - {name: cursor, in: query, schema: {type: string}, description: "The `next` of the previous response."}
        - {$ref: "#/components/parameters/RecordsTruncate"}
        - {$ref: "#/components/parameters/RecordsDecode"}
      responses:
        "200":
          description: The record.
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyLookup"}}}
        "202":
          description: The search has taken 10 s. Repeat the request with `cursor` set to `next`.
          content: {application/json: {schema: {$ref: "#/components/schemas/KeyLookup"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/peek:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    get:
      operationId: peekQueue
      tags: [queues]
      summary: Lists waiting and delayed records by partition and offset, without leasing them
      parameters:
        - {name: from, in: query, schema: {type: string, pattern: "^[0-9]+:[0-9]+$"}, description: "The first position, as PARTITION:OFFSET."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "The maximum number of records."}
        - {name: leased, in: query, schema: {type: boolean, default: false}, description: "Lists the leased records instead."}
        - {name: consumer, in: query, schema: {type: string, maxLength: 128}, description: "Lists the leased records of the consumer with this id."}
        - {$ref: "#/components/parameters/RecordsTruncate"}
        - {$ref: "#/components/parameters/RecordsDecode"}
      responses:
        "200":
          description: One page. It also ends at about 2 MiB or after 2 s, and can then be empty.
          content: {application/json: {schema: {$ref: "#/components/schemas/PeekPage"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    KeyLookup:
      type: object
      required: [record, next]
      properties:
        record: {oneOf: [{$ref: "#/components/schemas/Record"}, {type: "null"}]}
        next: {type: [string, "null"]}
    TraceQuery:
      type: object
      description: "Needs exactly one of key, keyBase64, messageId, traceId, header and offset."
      properties:
        key: {type: string}
        keyBase64: {type: string, contentEncoding: base64}
        messageId: {type: string, description: "The id that an AMQP publisher set, or that SQS or SNS returned."}
        traceId: {type: string, description: "The id of a distributed trace: 32 or 16 hex digits, or the form of AWS X-Ray."}
        header: {type: object, required: [name, value], properties: {name: {type: string}, value: {type: string}}}
        offset: {type: integer, format: int64, minimum: 0, description: "Needs partition if the topic has several."}
        partition: {type: integer, minimum: 0, description: "Default: all partitions."}
        since: {type: string, description: "Skips older records. A time such as @2026-01-01T06:00:00Z or @-1h."}
        limit: {type: integer, minimum: 1, maximum: 100, default: 10, description: "The maximum number of matches."}
        cursor: {type: string, description: "The value of next in the previous page."}
    TracePage:
      type: object
      required: [matches, scannedRecords, scannedBytes, remainingOffsets, notes, next]
      properties:
        matches: {type: array, items: {$ref: "#/components/schemas/MessageTrace"}}
        scannedRecords: {type: integer, format: int64, description: "The records of the topic that this request searched."}
        scannedBytes: {type: integer, format: int64}
        remainingOffsets: {type: integer, format: int64, description: "An upper bound on the records that are left to search."}
        notes: {type: array, items: {type: string}, description: "What could not be searched, such as records that retention has removed."}
        next: {type: [string, "null"], description: "Null once the search is complete."}
    MessageTrace:
      type: object
      required: [record, copies, notes]
      properties:
        record: {$ref: "#/components/schemas/TracedRecord"}
        copies: {type: array, items: {$ref: "#/components/schemas/TracedRecord"}, description: "The copies that exchanges and dead-letter policies made. Each follows the record that led to it."}
        notes: {type: array, items: {type: string}, description: "Where the answer is incomplete or uncertain."}
    TracedRecord:
      type: object
      description: "The key and the value are cut at 1 KiB. If they are not UTF-8, they are in key_base64 and value_base64."
      required: [topic, partition, offset, timestamp, valueBytes, messageId, exchange, routingKey, deadLetterOf, visibility, matchedBy, groups, queues]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, description: "Milliseconds since the epoch, or -1 if the record has none."}
        key: {type: [string, "null"]}
        key_base64: {type: string, contentEncoding: base64}
        value: {type: [string, "null"]}
        value_base64: {type: string, contentEncoding: base64}
        valueBytes: {type: integer, description: "The size of the whole value."}
        decodedKey: {type: string, description: "The key as its schema decodes it, if the principal may describe that. Not in a copy."}
        decoded: {type: string, description: "The same for the value."}
        messageId: {type: [string, "null"]}
        exchange: {type: [string, "null"], description: "The exchange or SNS topic that routed the record; null for none or the default exchange."}
        routingKey: {type: [string, "null"]}
        deadLetterOf: {type: [string, "null"], description: "The queue that forwarded the record as a dead letter."}
        visibility: {type: string, enum: [committed, pending, aborted], description: "A pending record is in or behind an open transaction."}
        matchedBy: {type: string, enum: [query, message-id, content], description: "How the record was found. A copy that was matched by content may belong to an identical message."}
        groups: {type: array, items: {$ref: "#/components/schemas/TracedGroup"}}
        queues: {type: array, items: {$ref: "#/components/schemas/QueueRecordState"}}
    TracedGroup:
      type: object
      required: [name, passed, committedOffset]
      properties:
        name: {type: string}
        passed: {type: boolean, description: "True if the committed offset is beyond the record."}
        committedOffset: {type: [integer, "null"], format: int64, description: "Null if the group has committed none in this partition."}
    QueueRecordState:
      type: object
      required: [name, state, deliveryCount, untilMillis, holder, reason, detail, deadMillis, explanation]
      properties:
        name: {type: string, description: "The queue."}
        state: {type: string, enum: [waiting, delayed, leased, done, dead, forwarded, expired, skipped, unknown], description: "dead is a dead letter that the queue still has, and forwarded one that was found in its target."}
        deliveryCount: {type: [integer, "null"], description: "Null once the record has left the queue."}
        untilMillis: {type: [integer, "null"], format: int64, description: "When the delay or the lease ends."}
        holder: {type: [string, "null"], description: "The consumer that has the lease; null after a single receive."}
        reason: {type: [string, "null"], description: "Why it is a dead letter: rejected, delivery-limit, expired or length-limit."}
        detail: {type: [string, "null"], description: "The text of the consumer that rejected the record."}
        deadMillis: {type: [integer, "null"], format: int64}
        explanation: {type: [string, "null"], description: "More about the state, for people. The wording may change."}
    PeekPage:
      type: object
      required: [records, next]
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/PeekedRecord"}}
        next: {type: [string, "null"], description: "The value of from for the next page; null at the end."}
    PeekedRecord:
      type: object
      description: "A Record with its state, which is waiting or delayed, or else leased."
      required: [topic, partition, offset, timestamp, headers, queue]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64}
        key: {type: [string, "null"]}
        key_base64: {type: string, contentEncoding: base64}
        value: {type: [string, "null"]}
        value_base64: {type: string, contentEncoding: base64}
        headers: {type: array, items: {$ref: "#/components/schemas/RecordHeader"}}
        keyBytes: {type: integer}
        valueBytes: {type: integer}
        truncated: {type: boolean}
        decoded: {type: string}
        decodedBytes: {type: integer}
        schemaId: {type: integer}
        decodeProblem: {type: string}
        decodedKey: {type: string}
        keySchemaId: {type: integer}
        keyOrigin: {$ref: '#/components/schemas/ValueOrigin'}
        valueOrigin: {$ref: '#/components/schemas/ValueOrigin'}
        queue: {$ref: "#/components/schemas/QueueRecordState"}
