paths:
  /api/v1/topics/{topic}/records:
    parameters:
      - $ref: '#/components/parameters/RecordsTopic'
    post:
      operationId: produceRecords
      tags: [records]
      summary: Produce records
      description: |
        The content type says how to read the body. The response is sent after a majority of replicas
        have fsynced the records. The whole request is validated before anything is written.

        The records for one partition are written together or not at all. If only some partitions are
        written, the status is 409, the code is `PARTIALLY_WRITTEN`, and the problem document has the
        outcome of each record in `records`. After `UNKNOWN_OUTCOME` the records may have been written.
        After any other error, nothing was written.

        In a batch, `key`, `partition` and `timestamp` are defaults, and `header` applies to every record.
      parameters:
        - name: key
          in: query
          description: The key. It selects the partition, as in the Java client.
          schema: {type: string}
        - name: partition
          in: query
          description: The partition. All records of a request that have neither key nor partition go to one partition, unless the topic deduplicates them by their ids.
          schema: {type: integer, minimum: 0}
        - name: header
          in: query
          description: A header as `name=value`. May be repeated.
          schema: {type: array, maxItems: 100, items: {type: string}}
        - name: timestamp
          in: query
          description: Milliseconds since the epoch, or an ISO 8601 time. The default is the node's time.
          schema: {type: string}
        - name: encode
          in: query
          description: Encodes each value from JSON, or from XML for an XSD subject, with the latest version of the topic's schema, or else of the subject TOPIC-value. Needs DESCRIBE on the subject, except for plain JSON and XML.
          schema: {type: boolean, default: false}
        - name: encodeKey
          in: query
          description: Encodes each key from JSON with the latest version of the subject TOPIC-key. A string needs no quotes. Needs DESCRIBE on the subject.
          schema: {type: boolean, default: false}
        - name: message
          in: query
          description: With `encode`, the full name of a Protobuf message. The default is the first in the subject's first version.
          schema: {type: string}
        - name: Idempotency-Key
          in: header
          description: The id of the first record. Record N gets the id `KEY#N`, so the request can be repeated. A topic without deduplication rejects the request.
          schema: {type: string, minLength: 1, maxLength: 255}
      requestBody:
        content:
          application/json:
            schema: {description: 'One value, also for `+json` types. It is checked for syntax and stored unchanged, except that it is UTF-8 without a byte order mark.'}
          application/xml:
            schema: {type: string, description: 'One value, also for `text/xml` and `+xml` types. It must be well-formed, have no DTD, and is stored unchanged.'}
          text/*:
            schema: {type: string, description: One value. It is converted from its charset to UTF-8.}
          application/x-ndjson:
            schema: {type: string, description: One JSON value per line. Each becomes a record.}
          application/vnd.funes.records+json:
            schema: {$ref: '#/components/schemas/RecordBatch'}
          '*/*':
            schema: {description: 'One value, stored unchanged.'}
      responses:
        '200':
          description: Every record is durable.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Produced'}
        '409':
          description: Only the records of some partitions were written.
          content:
            application/problem+json:
              schema: {$ref: '#/components/schemas/PartialWrite'}
        '422': {$ref: '#/components/responses/Problem'}
        default: {$ref: '#/components/responses/Problem'}
    get:
      operationId: readRecords
      tags: [records]
      summary: Read a range of records
      description: |
        Returns one page of the records between `from` and `until`, merged by timestamp. The records of
        a partition stay in offset order. A page ends at `limit`, or at about 4 MiB, 1,000,000 scanned
        records or 2 seconds, so it can be short or empty although `more` is true.
      parameters:
        - $ref: '#/components/parameters/RecordsPartition'
        - name: from
          in: query
          description: The oldest position of the range, in both orders. The default is `start`.
          schema: {$ref: '#/components/schemas/RecordPosition'}
        - name: until
          in: query
          description: The position before which the range ends. Without it, a cursor in the order `oldest` also reaches records that are written later.
          schema: {$ref: '#/components/schemas/RecordPosition'}
        - name: order
          in: query
          description: Which records come first.
          schema: {type: string, enum: [oldest, newest], default: oldest}
        - $ref: '#/components/parameters/RecordsGroup'
        - $ref: '#/components/parameters/RecordsFilter'
        - $ref: '#/components/parameters/RecordsTruncate'
        - $ref: '#/components/parameters/RecordsDecode'
        - $ref: '#/components/parameters/RecordsIsolation'
        - $ref: '#/components/parameters/RecordsCursor'
        - name: limit
          in: query
          schema: {type: integer, minimum: 1, maximum: 10000, default: 100}
        - name: partial
          in: query
          description: Ends the read at an open transaction, instead of waiting for it and failing with 503 OPEN_TRANSACTION.
          schema: {type: boolean, default: false}
        - name: waitMillis
          in: query
          description: How long to wait if there is no record yet. Requires the order `oldest` and no `until`.
          schema: {type: integer, minimum: 0, maximum: 30000, default: 0}
      responses:
        '200':
          description: One page.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/RecordPage'}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/topics/{topic}/records/tail:
    parameters:
      - $ref: '#/components/parameters/RecordsTopic'
    get:
      operationId: tailRecords
      tags: [records]
      summary: Follow a topic
      description: |
        Sends records as server-sent events, as fast as the client reads them. Partitions are not merged
        by timestamp. The events are:

        - `record`: the data is a `Record`.
        - `position`: the data is `{}`. It is the first event, and later it reports progress that no record has reported.
        - `problem`: the data is a problem document, and the stream ends. Do not reconnect if its status is below 500.

        The id of an event is a cursor. With more than 64 partitions only `position` events have an id,
        every 2 seconds, so a resumed stream may repeat the records since the last one.
      parameters:
        - $ref: '#/components/parameters/RecordsPartition'
        - name: from
          in: query
          description: Where to start. The default is `end`, or `start` with `group`.
          schema: {$ref: '#/components/schemas/RecordPosition'}
        - $ref: '#/components/parameters/RecordsGroup'
        - $ref: '#/components/parameters/RecordsFilter'
        - $ref: '#/components/parameters/RecordsTruncate'
        - $ref: '#/components/parameters/RecordsDecode'
        - $ref: '#/components/parameters/RecordsIsolation'
        - $ref: '#/components/parameters/RecordsCursor'
        - name: Last-Event-ID
          in: header
          description: Resumes after this event. It takes precedence over `cursor`.
          schema: {type: string}
      responses:
        '200':
          description: The events.
          content:
            text/event-stream:
              schema: {type: string}
        default: {$ref: '#/components/responses/Problem'}
  /api/v1/topics/{topic}/partitions/{partition}/records/{offset}/value:
    parameters:
      - $ref: '#/components/parameters/RecordsTopic'
      - {name: partition, in: path, required: true, schema: {type: integer, minimum: 0}}
      - {name: offset, in: path, required: true, schema: {type: integer, format: int64, minimum: 0}}
    get:
      operationId: downloadValue
      tags: [records]
      summary: Download the value of a record
      description: The status is 404 if the offset has no record, for example because it was compacted or aborted.
      parameters:
        - $ref: '#/components/parameters/RecordsIsolation'
      responses:
        '200':
          description: The stored bytes, as an attachment.
          content:
            application/octet-stream: {}
        '204':
          description: The record is a tombstone.
        default: {$ref: '#/components/responses/Problem'}
components:
  parameters:
    RecordsTopic: {name: topic, in: path, required: true, schema: {type: string}}
    RecordsPartition:
      name: partition
      in: query
      description: Partitions and ranges of partitions, such as `0,4-7`. May be repeated. The default is all partitions.
      schema: {type: string}
    RecordsGroup:
      name: group
      in: query
      description: Starts at the committed offsets of this group, and at `from` where it has none. Reading neither joins the group nor commits.
      schema: {type: string}
    RecordsFilter:
      name: filter
      in: query
      description: A CEL expression, such as `json.total > 100`. An invalid one is rejected with its line and column.
      schema: {type: string, maxLength: 4096}
    RecordsTruncate:
      name: truncate
      in: query
      description: Returns at most this many bytes of each key, value and header value, and adds `keyBytes`, `valueBytes` and `truncated` to each record.
      schema: {type: integer, minimum: 0}
    RecordsDecode:
      name: decode
      in: query
      description: Adds `decoded` and `schemaId`, or `decodeProblem`, to each record that has a value. Needs DESCRIBE on the topic's subject. With `auto`, nothing is added without that permission, and in a topic without a schema only values that start with a known schema id are decoded.
      schema: {anyOf: [{type: boolean}, {type: string, enum: [auto]}], default: false}
    RecordsIsolation:
      name: isolation
      in: query
      description: >-
        With `committed`, aborted records are skipped, and a partition ends at the first record of its
        oldest open transaction. `uncommitted` returns all records.
      schema: {type: string, enum: [committed, uncommitted, read_committed, read_uncommitted], default: committed}
    RecordsCursor:
      name: cursor
      in: query
      description: |
        Continues an earlier read. It replaces `partition`, `from`, `until`, `order` and the group's
        offsets; repeat the other parameters. A cursor has at most 2,000 characters. If the offsets do
        not fit, the node keeps them in memory, and other nodes respond with 410 `CURSOR_EXPIRED`.
      schema: {type: string}
  schemas:
    RecordPosition:
      type: string
      description: |
        A position in each partition: `start`, `end`, an offset (`120`), a number of records before the
        end (`-100`), or a time (`@1767225600000`, `@2026-01-01T06:00:00Z`,
        `@2026-01-01`, `@-15m`). A time without a zone is UTC. A time selects records by their timestamps. An offset beyond
        the end means the end, and a read from a deleted one fails with 410.
      examples: [start, '120', '-100', '@2026-01-01T06:00:00Z']
    RecordHeader:
      type: object
      description: Has `value` if the value is null or valid UTF-8, and `value_base64` otherwise.
      required: [name]
      additionalProperties: false
      properties:
        name: {type: string}
        value: {type: [string, 'null']}
        value_base64: {type: string, contentEncoding: base64}
    Record:
      type: object
      description: |
        The format of `funes consume -f json`. A key or value that is null or valid UTF-8 is in `key` or
        `value`. Any other is in `key_base64` or `value_base64` instead.
      required: [topic, partition, offset, timestamp, headers]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp: {type: integer, format: int64, description: 'Milliseconds since the epoch, or -1 if the record has none.'}
        key: {type: [string, 'null']}
        key_base64: {type: string, contentEncoding: base64}
        value: {type: [string, 'null']}
        value_base64: {type: string, contentEncoding: base64}
        headers: {type: array, items: {$ref: '#/components/schemas/RecordHeader'}}
        keyBytes: {type: integer, description: Only with `truncate`. The size of the whole key.}
        valueBytes: {type: integer, description: Only with `truncate`. The size of the whole value.}
        truncated: {type: boolean, description: 'Only with `truncate`. True if the key, the value, their decoded forms or a header value was shortened.'}
        decoded: {type: string, description: Only with `decode`. The value as JSON text.}
        decodedBytes: {type: integer, description: Only with `decode` and `truncate`. The size of the whole JSON text.}
        schemaId: {type: integer, description: Only with `decode`. The schema that decoded the value.}
        decodeProblem: {type: string, description: Only with `decode`. Why the value could not be decoded.}
        decodedKey: {type: string, description: 'Only with `decode`, for a key that starts with a known schema id. The key as JSON text, or a string without its quotes.'}
        keySchemaId: {type: integer, description: Only with `decodedKey`. The schema that decoded the key.}
        keyOrigin: {$ref: '#/components/schemas/ValueOrigin'}
        valueOrigin: {$ref: '#/components/schemas/ValueOrigin'}
    RecordPage:
      type: object
      required: [records, more, cursor, scanned]
      properties:
        records: {type: array, items: {$ref: '#/components/schemas/Record'}}
        more: {type: boolean, description: True if a part of the range has not been read yet.}
        cursor: {type: string, description: Continues after this page.}
        scanned: {type: integer, format: int64, description: 'How many offsets this page has passed, including those without a record or a match of the filter.'}
        hidden: {type: integer, format: int64, description: Only with `partial`. The offsets in or behind open transactions.}
        filtered:
          type: object
          description: Only with `filter`. The records that it has examined for this page, which may include some of the next.
          required: [records, missing, failed]
          properties:
            records: {type: integer, format: int64}
            missing: {type: integer, format: int64, description: Those that lack a field or header that the filter needs.}
            failed: {type: integer, format: int64, description: 'Those for which it failed, as for a value that is not JSON.'}
        offsets:
          type: array
          description: Only with `group`. The next offset of each partition where that differs from the committed offset. Commit them after processing the records.
          items:
            type: object
            required: [topic, partition, offset]
            properties:
              topic: {type: string}
              partition: {type: integer}
              offset: {type: integer, format: int64}
    RecordBatch:
      type: object
      required: [records]
      additionalProperties: false
      properties:
        records:
          type: array
          minItems: 1
          maxItems: 10000
          items:
            type: object
            description: A record as it is read. A null or missing value makes a tombstone. No `content-type` header is added.
            additionalProperties: false
            properties:
              key: {type: [string, 'null']}
              key_base64: {type: string, contentEncoding: base64}
              value: {type: [string, 'null']}
              value_base64: {type: string, contentEncoding: base64}
              headers: {type: array, items: {$ref: '#/components/schemas/RecordHeader'}}
              partition: {type: integer, minimum: 0}
              timestamp: {type: integer, format: int64, minimum: -1, description: Milliseconds since the epoch. -1 counts as absent.}
              topic: {type: string, description: Ignored.}
              offset: {type: integer, format: int64, description: Ignored.}
              keyOrigin: {$ref: '#/components/schemas/ValueOrigin'}
              valueOrigin: {$ref: '#/components/schemas/ValueOrigin'}
    ValueOrigin:
      type: object
      description: What a decoded key or value leaves out. With `encode` or `encodeKey`, it keeps the version, the message type and the branches of unions.
      properties:
        guid: {type: string}
        message: {type: string}
        header: {type: boolean, description: A header names the schema.}
        branches: {type: object, additionalProperties: {type: string}, description: By JSON Pointer.}
        inexact: {type: boolean, description: Encoding cannot restore the original.}
    Produced:
      type: object
      required: [topic, records]
      properties:
        topic: {type: string}
        records:
          type: array
          description: In the order of the request.
          items:
            type: object
            required: [partition, offset]
            properties:
              partition: {type: integer}
              offset: {type: integer, format: int64}
              timestamp: {type: integer, format: int64, description: 'Absent for a duplicate. In a topic that uses `LogAppendTime`, the stored timestamp may differ.'}
              duplicate: {type: boolean, description: 'Present if the record was not stored, because the topic had its id. The partition and offset are those of the first copy.'}
    PartialWrite:
      type: object
      description: A problem document with the code `PARTIALLY_WRITTEN`.
      required: [type, title, status, detail, code, records]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code: {type: string}
        records:
          type: array
          description: In the order of the request.
          items:
            type: object
            required: [partition, outcome, offset, code]
            properties:
              partition: {type: integer}
              outcome: {type: string, enum: [written, rejected, unknown]}
              offset: {type: [integer, 'null'], format: int64}
              code: {type: [string, 'null'], description: The error of a record that is not known to be written.}
