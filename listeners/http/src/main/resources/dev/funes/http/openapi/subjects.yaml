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
    SchemaReference:
      type: object
      required: [name, subject, version]
      properties:
        name: {type: string, description: "An Avro type name, a Protobuf import, a JSON Schema $ref or an XSD schemaLocation."}
        subject: {type: string}
        version: {type: integer}
