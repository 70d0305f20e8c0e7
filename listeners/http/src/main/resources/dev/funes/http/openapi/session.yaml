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
  /api/v1/sso:
    get:
      operationId: getSingleSignOn
      tags: [session]
      summary: Returns the identity provider and the client that a command line logs in with
      description: Responds with 404 if single sign-on is not configured.
      security: []
      responses:
        "200":
          description: The settings.
          content: {application/json: {schema: {$ref: "#/components/schemas/SingleSignOn"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/sso/start:
    post:
      operationId: startSingleSignOn
      tags: [session]
      summary: Starts a login at the identity provider
      description: Requires TLS. The login must finish within 10 minutes, on any node, with the cookie of this response.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [consoleUrl]
              additionalProperties: false
              properties:
                consoleUrl: {type: string, description: The origin of the page. It must be one of `console-urls`.}
      responses:
        "200":
          description: Where the browser goes next.
          headers:
            Set-Cookie: {schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [authorizationUrl]
                properties:
                  authorizationUrl: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/sso/finish:
    post:
      operationId: finishSingleSignOn
      tags: [session]
      summary: Starts a session from the response of the identity provider, and sets its cookie
      description: Requires TLS. The cookie identifies later requests to every node.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [callbackUrl]
              additionalProperties: false
              properties:
                callbackUrl: {type: string, description: "The URL to which the provider sent the browser, with its query."}
      responses:
        "200":
          description: The user of the new session.
          headers:
            Set-Cookie: {schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [principal]
                properties:
                  principal: {type: string}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    SingleSignOn:
      type: object
      required: [issuer, clientId, scopes]
      properties:
        issuer: {type: string, description: The URL of the provider.}
        clientId: {type: string, description: The setting `cli-client-id`.}
        scopes: {type: array, items: {type: string}}
    Session:
      type: object
      required: [securityEnabled, principal, tokensAccepted, singleSignOn, nodeId]
      properties:
        securityEnabled: {type: boolean, description: "True if requests need credentials. False with security off, and for plaintext during a move to TLS."}
        principal: {type: [string, "null"], description: The user that the credentials of this request identify.}
        tokensAccepted: {type: boolean, description: True if a signed token can be used to log in.}
        singleSignOn: {type: boolean, description: True if users can log in at an identity provider.}
        nodeId: {type: integer, description: The node that responded.}
    Login:
      type: object
      description: Either user and password, or token.
      additionalProperties: false
      properties:
        user: {type: string}
        password: {type: string, format: password}
        token: {type: string, description: A signed token (JWT).}
