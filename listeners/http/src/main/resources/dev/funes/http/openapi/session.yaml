paths:
  /api/v1/session:
    get:
      operationId: getSession
      tags: [session]
      summary: Returns whether a login is needed, and who is logged in
      security: []
      responses:
        "200":
          description: The identity of this request. Missing or wrong credentials are not an error.
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: logIn
      tags: [session]
      summary: Starts a session, and sets its cookie
      description: >-
        Requires TLS. The cookie identifies later requests to this node for up to 12 hours. The session ends sooner if the
        node restarts, or the password or token is no longer valid.
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Login"}}}
      responses:
        "200":
          description: The new session.
          headers:
            Set-Cookie: {schema: {type: string}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: logOut
      tags: [session]
      summary: Ends the session of the cookie, if there is one
      security: []
      responses:
        "204": {description: The session has ended.}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    Session:
      type: object
      required: [securityEnabled, principal, tokensAccepted, nodeId]
      properties:
        securityEnabled: {type: boolean, description: "True if requests need credentials. False with security off, and for plaintext during a move to TLS."}
        principal: {type: [string, "null"], description: The user that the credentials of this request identify.}
        tokensAccepted: {type: boolean, description: True if a signed token can be used to log in.}
        nodeId: {type: integer, description: The node that responded.}
    Login:
      type: object
      description: Either user and password, or token.
      additionalProperties: false
      properties:
        user: {type: string}
        password: {type: string, format: password}
        token: {type: string, description: A signed token (JWT).}
