paths:
  /api/v1/queues/{queue}/receive:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    post:
      operationId: receiveRecords
      tags: [queues]
      summary: Leases records
      description: >-
        A lease ends when its record is settled, or at its deadline. A response ends at about 2 MiB.
        The wait also ends when the client closes the connection.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1}, description: "The maximum number of records."}
        - {name: waitMillis, in: query, schema: {type: integer, minimum: 0, maximum: 20000, default: 0}, description: "How long to wait for the first record."}
        - {name: leaseMillis, in: query, schema: {type: integer, format: int64, minimum: 100, maximum: 31536000000}, description: "Default: the queue's setting."}
      responses:
        "200":
          description: The leased records; none if the wait ended first.
          content: {application/json: {schema: {$ref: "#/components/schemas/ReceivedRecords"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/settle:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    post:
      operationId: settleRecords
      tags: [queues]
      summary: Settles leased records
      description: >-
        The whole request is validated first. Any node accepts any receipt.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Settlements"}
            example: {settlements: [{receipt: AQAAAAAAAAAHAAAAAAAAAAAAAAAAAAAAAAAAAAE, action: ack}]}
      responses:
        "200":
          description: The outcome of each settlement.
          content: {application/json: {schema: {$ref: "#/components/schemas/SettleOutcomes"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/dead-letters:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    get:
      operationId: listDeadLetters
      tags: [queues]
      summary: Lists dead letters by partition and offset
      parameters:
        - {name: from, in: query, schema: {type: string, pattern: "^[0-9]+:[0-9]+$"}, description: "The first position, as PARTITION:OFFSET."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "The maximum number of dead letters."}
        - {$ref: "#/components/parameters/RecordsTruncate"}
        - {$ref: "#/components/parameters/RecordsDecode"}
      responses:
        "200":
          description: One page, which also ends at about 2 MiB.
          content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/redrive:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    post:
      operationId: redriveDeadLetters
      tags: [queues]
      summary: Delivers dead letters again, or discards them
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Redrive"}
            example: {positions: ["0:17"]}
      responses:
        "200":
          description: The number of dead letters.
          content: {application/json: {schema: {$ref: "#/components/schemas/Redriven"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/send-back:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    post:
      operationId: sendDeadLettersBack
      tags: [queues]
      summary: Moves the forwarded dead letters in this queue back to the queues in which they died
      description: >-
        A failure can repeat a dead letter, but loses none. Other messages stay.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SendBack"}
            example: {source: jobs}
      responses:
        "200":
          description: What this request has moved.
          content: {application/json: {schema: {$ref: "#/components/schemas/SentBack"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/queues/{queue}/rewind:
    parameters:
      - {$ref: "#/components/parameters/Queue"}
    post:
      operationId: rewindQueue
      tags: [queues]
      summary: Delivers the records from an earlier position again
      description: >-
        Ends the leases, delays and dead letters of those records.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Rewind"}
            example: {to: "@-1h"}
      responses:
        "200":
          description: The partitions that were rewound.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rewound"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    ReceivedRecords:
      type: object
      required: [records]
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/ReceivedRecord"}}
    ReceivedRecord:
      type: object
      description: "A Record with its lease."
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
        queue: {$ref: "#/components/schemas/Lease"}
    Lease:
      type: object
      required: [name, deliveryCount, receipt, leaseId, deadlineMillis]
      properties:
        name: {type: string, description: "The queue."}
        deliveryCount: {type: integer, description: "1 for the first delivery."}
        receipt: {type: string, description: "Identifies this delivery in a settlement. Its content is unspecified."}
        leaseId: {type: integer, format: int64, description: "Greater for each later lease on the record."}
        deadlineMillis: {type: integer, format: int64, description: "When the lease ends, by the leader's clock."}
    Settlements:
      type: object
      required: [settlements]
      properties:
        settlements: {type: array, minItems: 1, maxItems: 10000, items: {$ref: "#/components/schemas/Settlement"}}
    Settlement:
      type: object
      required: [receipt, action]
      properties:
        receipt: {type: string}
        action: {type: string, enum: [ack, nack, reject, release, extend]}
        millis: {type: integer, format: int64, description: "For nack, the delay, at most 365 days. For extend, the time from now until the lease ends; the default is the queue's setting."}
        reason: {type: string, description: "For reject. At most 1,024 bytes, kept with the dead letter."}
    SettleOutcomes:
      type: object
      required: [outcomes]
      properties:
        outcomes: {type: array, items: {type: string, enum: [confirmed, lease-lost, unknown]}, description: "In the order of the request. A settlement whose outcome is unknown may have taken effect, and can be repeated."}
    DeadLetterPage:
      type: object
      required: [records, next]
      properties:
        records: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}
        next: {type: [string, "null"], description: "The value of from for the next page; null at the end."}
    DeadLetter:
      type: object
      description: "A Record with the reason why it is a dead letter."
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
        queue: {$ref: "#/components/schemas/DeadLetterState"}
    DeadLetterState:
      type: object
      required: [name, deliveryCount, reason, detail, deadMillis, removed]
      properties:
        name: {type: string, description: "The queue."}
        deliveryCount: {type: integer}
        reason: {type: string, enum: [rejected, delivery-limit, expired, length-limit]}
        detail: {type: string, description: "The text of the consumer that rejected the record."}
        deadMillis: {type: integer, format: int64}
        removed: {type: boolean, description: "True if the topic no longer has the record."}
    Redrive:
      type: object
      properties:
        positions: {type: array, minItems: 1, maxItems: 1000, items: {type: string, pattern: "^[0-9]+:[0-9]+$"}, description: "PARTITION:OFFSET. Absent means all dead letters."}
        discard: {type: boolean, description: "Removes the dead letters without delivering them."}
    Redriven:
      type: object
      required: [name, more]
      properties:
        name: {type: string}
        redriven: {type: integer, format: int64, description: "Absent with discard."}
        discarded: {type: integer, format: int64, description: "Only with discard."}
        more: {type: boolean, description: "True if the request ran out of time. Repeat it to continue."}
    SendBack:
      type: object
      properties:
        source: {type: string, description: "Selects the dead letters of this queue. Absent means all queues that forward here."}
        positions: {type: array, minItems: 1, maxItems: 1000, items: {type: string, pattern: "^[0-9]+:[0-9]+$"}, description: "PARTITION:OFFSET in this queue. Absent means all."}
        allowSharedTopic: {type: boolean, description: "Appends also to a topic that is not the source's alone. Its other readers get the message again."}
        endOffsets: {type: array, items: {type: integer, format: int64}, description: "From the previous response."}
    SentBack:
      type: object
      required: [name, redriven, endOffsets, problem]
      properties:
        name: {type: string}
        redriven: {type: integer, format: int64}
        endOffsets: {type: [array, "null"], items: {type: integer, format: int64}, description: "Unless null, repeat the request with these to continue."}
        problem: {type: [string, "null"], description: "Why selected dead letters may remain."}
    Rewind:
      type: object
      required: [to]
      properties:
        to: {type: string, description: "start, a time such as @2026-01-01T06:00:00Z or @-1h, or an offset."}
        partition: {type: integer, description: "Rewinds only this partition. Required with an offset, and not allowed with a time."}
    Rewound:
      type: object
      required: [name, partitionList]
      properties:
        name: {type: string}
        partitionList: {type: array, items: {type: object, required: [partition, nextOffset], properties: {partition: {type: integer}, nextOffset: {type: integer, format: int64}}}}
