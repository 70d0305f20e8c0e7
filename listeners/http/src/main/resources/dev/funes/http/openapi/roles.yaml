paths:
  /api/v1/roles:
    get:
      operationId: listRoles
      tags: [access]
      summary: Lists roles
      description: Needs DESCRIBE on the cluster. The search covers the names of roles and members.
      parameters:
        - {$ref: "#/components/parameters/Search"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page, by name.
          content: {application/json: {schema: {$ref: "#/components/schemas/RoleList"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createRole
      tags: [access]
      summary: Creates a role
      description: Needs ALTER on the cluster.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRole"}}}
      responses:
        "201":
          description: The role.
          content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/roles/{role}:
    parameters:
      - {name: role, in: path, required: true, schema: {type: string}, description: "The name of a role."}
    get:
      operationId: describeRole
      tags: [access]
      summary: Returns a role's members and rules
      description: Needs DESCRIBE on the cluster.
      responses:
        "200":
          description: The role.
          content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: changeRole
      tags: [access]
      summary: Adds and removes members and rules
      description: Needs ALTER on the cluster. The change is atomic, and also applies to open connections.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RoleChange"}}}
      responses:
        "200":
          description: What has changed.
          content: {application/json: {schema: {$ref: "#/components/schemas/RoleChanged"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteRole
      tags: [access]
      summary: Deletes a role
      description: Needs ALTER on the cluster. Its rules, including those that deny, no longer apply to its members.
      responses:
        "204":
          description: The role is deleted.
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    RoleList:
      type: object
      required: [total, roles]
      properties:
        total: {type: integer, description: "The number of matches before paging."}
        roles: {type: array, items: {$ref: "#/components/schemas/RoleSummary"}}
    RoleSummary:
      type: object
      required: [name, memberCount, ruleCount]
      properties:
        name: {type: string}
        memberCount: {type: integer}
        ruleCount: {type: integer}
    RoleRule:
      type: object
      description: An access rule that applies to every member.
      required: [effect, operation, resourceType]
      properties:
        effect: {type: string, enum: [allow, deny]}
        operation: {$ref: "#/components/schemas/AccessOperation"}
        resourceType: {$ref: "#/components/schemas/AccessResourceType"}
        resourceName: {type: string, description: "A name, a prefix, an MQTT filter, or * for every name. Required, except for the cluster."}
        pattern: {type: string, enum: [literal, prefix], default: literal}
        host: {type: string, default: "*", description: "One IP address, or * for any."}
    Role:
      type: object
      required: [name, users, tokenGroups, rules]
      properties:
        name: {type: string}
        users: {type: array, items: {type: string}}
        tokenGroups: {type: array, items: {type: string}}
        rules: {type: array, items: {$ref: "#/components/schemas/RoleRule"}}
    NewRole:
      type: object
      description: A role has at most 1,000 members and 1,000 rules.
      required: [name]
      properties:
        name: {type: string, maxLength: 128, description: "Letters, digits, '.', '_' and '-', starting with a letter or digit."}
        users: {type: array, items: {type: string}, description: "Principals, whatever their credential."}
        tokenGroups: {type: array, items: {type: string}, description: "Groups that tokens list, with their issuer's prefix."}
        rules: {type: array, items: {$ref: "#/components/schemas/RoleRule"}}
    RoleParts:
      type: object
      description: A response has all three lists.
      properties:
        users: {type: array, items: {type: string}}
        tokenGroups: {type: array, items: {type: string}}
        rules: {type: array, items: {$ref: "#/components/schemas/RoleRule"}}
    RoleChange:
      type: object
      description: What is both added and removed is kept.
      properties:
        add: {$ref: "#/components/schemas/RoleParts"}
        remove: {$ref: "#/components/schemas/RoleParts"}
    RoleChanged:
      type: object
      required: [added, removed]
      properties:
        added: {$ref: "#/components/schemas/RoleParts"}
        removed: {$ref: "#/components/schemas/RoleParts"}
