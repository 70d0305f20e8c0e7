paths:
  /api/v1/transactions:
    get:
      operationId: listTransactions
      tags: [transactions]
      summary: Lists the transactional ids with their latest transactions
      description: >-
        Incomplete transactions come first, the oldest at the top, and then the other ids by name. Ids that the principal may
        not describe are omitted.
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Selects the ids that start with this text.}
        - {name: state, in: query, schema: {$ref: "#/components/schemas/TransactionState"}, description: Selects the ids in this state.}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of transactional ids.
          content: {application/json: {schema: {$ref: "#/components/schemas/TransactionList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transactions/{id}:
    parameters:
      - {$ref: "#/components/parameters/TransactionalId"}
    get:
      operationId: getTransaction
      tags: [transactions]
      summary: Describes the latest transaction of an id
      description: Needs DESCRIBE on the id.
      responses:
        "200":
          description: The transaction and its participants.
          content: {application/json: {schema: {$ref: "#/components/schemas/TransactionDetails"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/transactions/{id}/abort:
    parameters:
      - {$ref: "#/components/parameters/TransactionalId"}
    post:
      operationId: abortTransaction
      tags: [transactions]
      summary: Aborts the open transaction of an id
      description: >-
        Needs WRITE on the id or ALTER on the cluster. Fails with 409 INVALID_TRANSACTION_STATE if no transaction is open.
      parameters:
        - {name: number, in: query, schema: {type: integer, format: int64, minimum: 1}, description: "Aborts only the transaction with this number, so that the request is safe to repeat."}
      responses:
        "200":
          description: The transaction, which is aborting or aborted.
          content: {application/json: {schema: {$ref: "#/components/schemas/Transaction"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  parameters:
    TransactionalId: {name: id, in: path, required: true, schema: {type: string}, description: "A transactional id, percent-encoded like the name of a group."}
  schemas:
    TransactionState:
      type: string
      enum: [empty, open, committing, aborting, committed, aborted]
      description: An id is empty until its producer begins a transaction. Open, committing and aborting transactions are incomplete.
    TransactionList:
      type: object
      required: [total, truncated, transactions]
      properties:
        total: {type: integer, description: The number of listed ids before paging.}
        truncated: {type: boolean, description: "True if more ids match. The list covers the first 1,000 ids by name, and the first 1,000 with an incomplete transaction; use a prefix for the others."}
        transactions: {type: array, items: {$ref: "#/components/schemas/Transaction"}}
    Transaction:
      type: object
      required: [transactionalId, state, abortReason, number, startMillis, openMillis, timeoutMillis, producerId, producerEpoch, coordinator]
      properties:
        transactionalId: {type: string}
        state: {$ref: "#/components/schemas/TransactionState"}
        abortReason: {type: [string, "null"], enum: [producer, timeout, operator, fenced, null]}
        number: {type: integer, format: int64, description: Grows by one with each transaction of the id. 0 before the first.}
        startMillis: {type: [integer, "null"], format: int64, description: When the transaction began.}
        openMillis: {type: [integer, "null"], format: int64, description: The age of an incomplete transaction.}
        timeoutMillis: {type: integer, description: The age at which an open transaction is aborted.}
        producerId: {type: integer, format: int64}
        producerEpoch: {type: integer}
        coordinator: {type: integer, description: A node id.}
    TransactionDetails:
      type: object
      description: Only an incomplete transaction has participants.
      required: [transaction, topics, groups]
      properties:
        transaction: {$ref: "#/components/schemas/Transaction"}
        topics:
          type: array
          items:
            type: object
            required: [topic, partitions]
            properties:
              topic: {type: string}
              partitions: {type: array, items: {type: integer}}
        groups: {type: array, items: {type: string}, description: The consumer groups whose offsets are part of the transaction.}
        queues: {type: array, items: {type: string}, description: The queues whose acknowledgements are part of the transaction.}
