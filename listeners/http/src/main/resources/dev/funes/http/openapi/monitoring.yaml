paths:
  /metrics:
    get:
      operationId: getMetrics
      tags: [monitoring]
      summary: Returns the metrics of this node
      description: Needs DESCRIBE on the cluster. Omits the series of topics and groups that the principal may not describe.
      responses:
        "200":
          description: The Prometheus text format, version 0.0.4.
          content: {text/plain: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /healthz:
    get:
      operationId: getLiveness
      tags: [monitoring]
      summary: Checks that the process responds
      security: []
      responses:
        "200":
          description: The process responds. This does not depend on other nodes.
          content: {application/json: {schema: {$ref: "#/components/schemas/ProbeStatus"}}}
        default: {$ref: "#/components/responses/Problem"}
  /readyz:
    get:
      operationId: getReadiness
      tags: [monitoring]
      summary: Checks that this node can serve clients
      security: []
      responses:
        "200":
          description: Every replica on this node has a leader and has caught up.
          content: {application/json: {schema: {$ref: "#/components/schemas/ProbeStatus"}}}
        "503":
          description: The node is not ready.
          content: {application/problem+json: {schema: {$ref: "#/components/schemas/NotReadyProblem"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    ProbeStatus:
      type: object
      required: [status]
      properties:
        status: {type: string, enum: [ok, ready]}
    NotReadyProblem:
      type: object
      required: [type, title, status, detail, code]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code: {type: string}
        reasons: {type: array, items: {type: string}, description: "One line each. They name no topic, group or user. Absent once the listener is closing."}
