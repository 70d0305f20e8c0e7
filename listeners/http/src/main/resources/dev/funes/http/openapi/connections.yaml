paths:
  /api/v1/connections:
    get:
      operationId: listConnections
      tags: [connections]
      summary: Lists the client connections of every protocol and node
      description: Needs DESCRIBE on the cluster.
      parameters:
        - {name: search, in: query, schema: {type: string, maxLength: 255}, description: "Part of the id, address, user, name or software, in any case."}
        - {name: protocol, in: query, schema: {type: string, enum: [amqp, aws, grpc, http, kafka, mqtt, stomp]}, description: "Selects one listener."}
        - {name: node, in: query, schema: {type: integer}, description: "Selects one node."}
        - {name: after, in: query, schema: {type: string}, description: "The last id of the previous page."}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}, description: "The size of the page."}
      responses:
        "200":
          description: One page, by node and then oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/ConnectionList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/connections/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}, description: The id of a connection.}
    delete:
      operationId: closeConnection
      tags: [connections]
      summary: Closes a connection
      description: Needs ALTER on the cluster. The client may connect again. A request cannot close its own connection.
      responses:
        "204":
          description: The node is closing the socket.
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    ConnectionList:
      type: object
      required: [total, missingNodes, connections]
      properties:
        total: {type: integer, description: "The number of matches on this page and on later ones."}
        missingNodes: {type: array, items: {type: integer}, description: "The nodes that did not respond."}
        connections: {type: array, items: {$ref: "#/components/schemas/Connection"}}
    Connection:
      type: object
      required: [id, node, protocol, address, user, name, software, tls, connectedMillis]
      properties:
        id: {type: string}
        node: {type: integer}
        protocol: {type: string}
        address: {type: string, description: "The client's IP address and port."}
        user: {type: string, description: "The principal of the latest login or request."}
        name: {type: [string, "null"], description: "The client id or connection name that the client gave."}
        software: {type: [string, "null"], description: "The library or user agent that the client gave."}
        tls: {type: boolean}
        connectedMillis: {type: integer}
