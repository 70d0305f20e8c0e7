openapi: 3.1.0
info:
  title: Funes HTTP API
  version: "1"
  description: >-
    Any node serves every route. Times are milliseconds since 1970-01-01 UTC, and unknown values are null. Unknown query
    parameters and body fields are rejected. A request body has at most 4 MiB. Errors are problem documents (RFC 9457).
    Responses may gain fields. With security on, a response omits the topics and groups that the principal may not describe.
    The routes with the tag registry follow Confluent's Schema Registry instead: they ignore unknown input and have their own errors.
servers:
  - url: /
security:
  - {}
  - basic: []
  - bearer: []
  - certificate: []

paths:
  /api/v1/openapi.json:
    get:
      operationId: getOpenApi
      tags: [description]
      summary: Returns this description
      security: []
      responses:
        "200":
          description: An OpenAPI 3.1 document.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    basic: {type: http, scheme: basic}
    bearer: {type: http, scheme: bearer}
    certificate: {type: mutualTLS}
  responses:
    Problem:
      description: The request failed.
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  parameters:
    Topic: {name: topic, in: path, required: true, schema: {type: string}, description: The name of a topic.}
    Group: {name: group, in: path, required: true, schema: {type: string}, description: "The name of a consumer group, percent-encoded. A slash is %2F. Browsers cannot send the names . and .., and curl needs --path-as-is for them."}
    PageOffset: {name: offset, in: query, schema: {type: integer, minimum: 0, default: 0}, description: The number of items to skip.}
    PageLimit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 100}, description: The maximum number of items.}
    Search: {name: search, in: query, schema: {type: string}, description: "Selects the names that contain this text, in any case."}
    Order: {name: order, in: query, schema: {type: string, enum: [asc, desc], default: asc}, description: The direction of the sort.}
  schemas:
    Problem:
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: One line for people.}
        code: {type: string, description: "A stable name for programs, such as UNKNOWN_TOPIC."}
        field: {type: string, description: The body field or the parameter at fault.}
        limit: {type: integer, format: int64, description: The limit that was exceeded.}
    Rates:
      type: object
      description: "Traffic between clients and the cluster, per second."
      required: [producedRecords, producedBytes, fetchedRecords, fetchedBytes, errors]
      properties:
        producedRecords: {type: number}
        producedBytes: {type: number}
        fetchedRecords: {type: number}
        fetchedBytes: {type: number}
        errors: {type: number}
