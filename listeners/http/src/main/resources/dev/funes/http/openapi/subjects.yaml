paths:
  /api/v1/subjects:
    get:
      operationId: listSubjects
      tags: [subjects]
      summary: Lists the subjects of the schema registry
      description: Omits subjects that the principal may not describe, and soft-deleted versions.
      parameters:
        - {$ref: "#/components/parameters/Search"}
        - {name: sort, in: query, schema: {type: string, enum: [name, type, versionCount], default: name}, description: The field to sort by.}
        - {$ref: "#/components/parameters/Order"}
        - {$ref: "#/components/parameters/PageOffset"}
        - {$ref: "#/components/parameters/PageLimit"}
      responses:
        "200":
          description: One page of subjects.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/subjects/{subject}:
    parameters:
      - {$ref: "#/components/parameters/Subject"}
    get:
      operationId: getSubject
      tags: [subjects]
      summary: Describes a subject
      responses:
        "200":
          description: The subject with its versions.
          content: {application/json: {schema: {$ref: "#/components/schemas/Subject"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: softDeleteSubject
      tags: [subjects]
      summary: Soft-deletes every version of a subject
      description: Needs DELETE on the subject. Existing records can still be decoded.
      responses:
        "204":
          description: The subject is deleted.
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/subjects/{subject}/compatibility:
    parameters:
      - {$ref: "#/components/parameters/Subject"}
    put:
      operationId: putSubjectCompatibility
      tags: [subjects]
      summary: Sets what a new version must satisfy
      description: Needs ALTER_CONFIGS on the subject.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SubjectCompatibility"}}}
      responses:
        "200":
          description: The mode that now applies.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectCompatibility"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: resetSubjectCompatibility
      tags: [subjects]
      summary: Returns a subject to the registry's default compatibility
      description: Needs ALTER_CONFIGS on the subject.
      responses:
        "200":
          description: The mode that now applies.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectCompatibility"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/subjects/{subject}/check:
    parameters:
      - {$ref: "#/components/parameters/Subject"}
    post:
      operationId: checkSubjectSchema
      tags: [subjects]
      summary: Checks a schema without registering it
      description: Needs DESCRIBE on the subject.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSubjectSchema"}}}
      responses:
        "200":
          description: The schema is valid, and compatible if it has no problems.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectCheck"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/subjects/{subject}/versions:
    parameters:
      - {$ref: "#/components/parameters/Subject"}
    post:
      operationId: addSubjectVersion
      tags: [subjects]
      summary: Registers a schema
      description: Needs WRITE on the subject, which is created if necessary.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSubjectSchema"}}}
      responses:
        "200":
          description: The version that has the schema.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectRegistration"}}}
        default: {$ref: "#/components/responses/Problem"}
  /api/v1/subjects/{subject}/versions/{version}:
    parameters:
      - {$ref: "#/components/parameters/Subject"}
      - {$ref: "#/components/parameters/Version"}
    get:
      operationId: getSubjectSchema
      tags: [subjects]
      summary: Returns the schema of a version
      responses:
        "200":
          description: The schema.
          content: {application/json: {schema: {$ref: "#/components/schemas/SubjectSchema"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: softDeleteSubjectVersion
      tags: [subjects]
      summary: Soft-deletes a version
      description: Needs DELETE on the subject. The version must be a number.
      responses:
        "204":
          description: The version is deleted.
        default: {$ref: "#/components/responses/Problem"}

components:
  parameters:
    Subject: {name: subject, in: path, required: true, schema: {type: string}, description: "The name of a subject, percent-encoded like the name of a group."}
    Version: {name: version, in: path, required: true, schema: {type: string}, description: "A number from 1, or latest."}
  schemas:
    SchemaType: {type: string, enum: [avro, protobuf, json, xsd]}
    SubjectList:
      type: object
      required: [total, subjects]
      properties:
        total: {type: integer, description: The number of matches before paging.}
        subjects: {type: array, items: {$ref: "#/components/schemas/SubjectSummary"}}
    SubjectSummary:
      type: object
      required: [name, type, compatibility, versionCount, latest, topics]
      properties:
        name: {type: string}
        type: {$ref: "#/components/schemas/SchemaType"}
        compatibility: {type: string, enum: [none, backward, backward-transitive, forward, forward-transitive, full, full-transitive], description: "The subject's own mode, or the default."}
        versionCount: {type: integer}
        latest: {$ref: "#/components/schemas/SubjectVersion"}
        topics: {type: array, items: {type: string}, description: The topics that have this subject and that the principal may describe.}
    Subject:
      type: object
      required: [name, type, compatibility, versionCount, latest, topics, versions]
      properties:
        name: {type: string}
        type: {$ref: "#/components/schemas/SchemaType"}
        compatibility: {$ref: "#/components/schemas/SubjectSummary/properties/compatibility"}
        versionCount: {type: integer}
        latest: {$ref: "#/components/schemas/SubjectVersion"}
        topics: {$ref: "#/components/schemas/SubjectSummary/properties/topics"}
        versions: {type: array, items: {$ref: "#/components/schemas/SubjectVersion"}, description: Oldest first.}
    SubjectVersion:
      type: object
      required: [version, id]
      properties:
        version: {type: integer}
        id: {type: integer, description: "The id of the schema, which framed values contain."}
    SubjectSchema:
      type: object
      required: [version, id, type, schema, references]
      properties:
        version: {type: integer}
        id: {type: integer}
        type: {$ref: "#/components/schemas/SchemaType"}
        schema: {type: string}
        references: {type: array, items: {$ref: "#/components/schemas/SchemaReference"}}
    NewSubjectSchema:
      type: object
      required: [type, schema]
      properties:
        type: {$ref: "#/components/schemas/SchemaType"}
        schema: {type: string}
        references: {type: array, items: {$ref: "#/components/schemas/SchemaReference"}, description: "Version 0 means the latest."}
    SubjectRegistration:
      type: object
      required: [version, id, created]
      properties:
        version: {type: integer}
        id: {type: integer}
        created: {type: boolean, description: "False if the subject already had the schema."}
    SubjectCheck:
      type: object
      required: [compatibility, problems]
      properties:
        compatibility: {$ref: "#/components/schemas/SubjectSummary/properties/compatibility"}
        problems: {type: array, items: {type: string}, description: "The first 100 breaking changes."}
    SubjectCompatibility:
      type: object
      required: [compatibility]
      properties:
        compatibility: {$ref: "#/components/schemas/SubjectSummary/properties/compatibility"}
    SchemaReference:
      type: object
      required: [name, subject, version]
      properties:
        name: {type: string, description: "An Avro type name, a Protobuf import, a JSON Schema $ref or an XSD schemaLocation."}
        subject: {type: string}
        version: {type: integer}
