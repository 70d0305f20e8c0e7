# The REST API of Confluent's Schema Registry.
paths:
  /subjects:
    get:
      operationId: registryListSubjects
      tags: [registry]
      summary: Lists the names of the subjects
      parameters:
        - {$ref: "#/components/parameters/RegistryPrefix"}
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryDeletedOnly"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Sorted names., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: string}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    post:
      operationId: registryLookUpSchema
      tags: [registry]
      summary: Finds the version that has a schema, by its parsed form
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryFormat"}
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryNewSchema"}}}}
      responses:
        "200": {description: The version., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryVersion"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteSubject
      tags: [registry]
      summary: Deletes all versions
      parameters:
        - {$ref: "#/components/parameters/RegistryPermanent"}
      responses:
        "200": {description: The deleted versions., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: integer}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/metadata:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    get:
      operationId: registryFindByMetadata
      tags: [registry]
      summary: Returns the latest version whose metadata has these properties
      parameters:
        - {$ref: "#/components/parameters/RegistryKey"}
        - {$ref: "#/components/parameters/RegistryValue"}
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {description: The version., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryVersion"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    get:
      operationId: registryListVersions
      tags: [registry]
      summary: Lists the versions
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryDeletedOnly"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Oldest first., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: integer}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    post:
      operationId: registryRegisterSchema
      tags: [registry]
      summary: Adds a version, unless the subject has the schema
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryNewSchema"}}}}
      responses:
        "200": {description: The id of the schema., content: {application/vnd.schemaregistry.v1+json: {schema: {type: object, required: [id], properties: {id: {type: integer}, guid: {$ref: "#/components/schemas/RegistryGuid"}}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}:
    parameters: [{$ref: "#/components/parameters/Subject"}, {$ref: "#/components/parameters/Version"}]
    get:
      operationId: registryGetVersion
      tags: [registry]
      summary: Returns a version
      parameters:
        - {name: semantics, in: query, schema: {type: boolean}, description: Adds `legacySemantics`. Only Funes has this parameter.}
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {description: The version., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryVersion"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteVersion
      tags: [registry]
      summary: Deletes a version
      parameters:
        - {$ref: "#/components/parameters/RegistryPermanent"}
      responses:
        "200": {description: The deleted version., content: {application/vnd.schemaregistry.v1+json: {schema: {type: integer}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}/schema:
    parameters: [{$ref: "#/components/parameters/Subject"}, {$ref: "#/components/parameters/Version"}]
    get:
      operationId: registryGetVersionText
      tags: [registry]
      summary: Returns only the schema of a version
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {$ref: "#/components/responses/RegistryText"}
        default: {$ref: "#/components/responses/RegistryError"}
  /subjects/{subject}/versions/{version}/referencedby:
    parameters: [{$ref: "#/components/parameters/Subject"}, {$ref: "#/components/parameters/Version"}]
    get:
      operationId: registryListReferrers
      tags: [registry]
      summary: Lists the schemas that refer to a version
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Their ids., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: integer}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas:
    get:
      operationId: registryListSchemas
      tags: [registry]
      summary: Lists up to 1,000 versions with their schemas
      parameters:
        - {$ref: "#/components/parameters/RegistryPrefix"}
        - {$ref: "#/components/parameters/RegistryLatestOnly"}
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryFormat"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Sorted by subject and version., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {$ref: "#/components/schemas/RegistryVersion"}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/types:
    get:
      operationId: registryListTypes
      tags: [registry]
      summary: Lists the schema types
      responses:
        "200": {description: The values of schemaType., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: string}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}:
    parameters: [{$ref: "#/components/parameters/RegistryId"}]
    get:
      operationId: registryGetSchema
      tags: [registry]
      summary: Returns a schema by its id
      parameters:
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {description: The schema., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistrySchema"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/guids/{guid}:
    parameters: [{name: guid, in: path, required: true, schema: {type: string}}]
    get:
      operationId: registryGetSchemaByGuid
      tags: [registry]
      summary: Returns a schema by its GUID
      parameters:
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {description: The schema., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistrySchema"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/schema:
    parameters: [{$ref: "#/components/parameters/RegistryId"}]
    get:
      operationId: registryGetSchemaText
      tags: [registry]
      summary: Returns only the schema
      parameters:
        - {$ref: "#/components/parameters/RegistryFormat"}
      responses:
        "200": {$ref: "#/components/responses/RegistryText"}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/subjects:
    parameters: [{$ref: "#/components/parameters/RegistryId"}]
    get:
      operationId: registryListSchemaSubjects
      tags: [registry]
      summary: Lists the subjects that have a schema
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Sorted names., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: string}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /schemas/ids/{id}/versions:
    parameters: [{$ref: "#/components/parameters/RegistryId"}]
    get:
      operationId: registryListSchemaVersions
      tags: [registry]
      summary: Lists the versions that have a schema
      parameters:
        - {$ref: "#/components/parameters/RegistryDeleted"}
        - {$ref: "#/components/parameters/RegistryOffset"}
        - {$ref: "#/components/parameters/RegistryLimit"}
      responses:
        "200": {description: Sorted by subject., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: object, required: [subject, version], properties: {subject: {type: string}, version: {type: integer}}}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /config:
    get:
      operationId: registryGetDefaultCompatibility
      tags: [registry]
      summary: Returns the default compatibility mode
      responses:
        "200": {description: The mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryLevel"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: registrySetDefaultCompatibility
      tags: [registry]
      summary: Sets the default compatibility mode
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryConfig"}}}}
      responses:
        "200": {description: The new mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryConfig"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteDefaultCompatibility
      tags: [registry]
      summary: Removes the default compatibility mode
      responses:
        "200": {description: The previous mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryLevel"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /config/{subject}:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    get:
      operationId: registryGetSubjectCompatibility
      tags: [registry]
      summary: Returns a subject's own compatibility mode
      parameters:
        - {$ref: "#/components/parameters/RegistryDefaultToGlobal"}
      responses:
        "200": {description: The mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryLevel"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: registrySetSubjectCompatibility
      tags: [registry]
      summary: Sets a subject's own compatibility mode
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryConfig"}}}}
      responses:
        "200": {description: The new mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryConfig"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteSubjectCompatibility
      tags: [registry]
      summary: Removes a subject's own compatibility mode
      responses:
        "200": {description: The previous mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryLevel"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /compatibility/subjects/{subject}/versions:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    post:
      operationId: registryCheckSchema
      tags: [registry]
      summary: Tests whether a schema could be registered
      parameters:
        - {$ref: "#/components/parameters/RegistryVerbose"}
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryNewSchema"}}}}
      responses:
        "200": {description: The result., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryVerdict"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /compatibility/subjects/{subject}/versions/{version}:
    parameters: [{$ref: "#/components/parameters/Subject"}, {$ref: "#/components/parameters/Version"}]
    post:
      operationId: registryCheckVersion
      tags: [registry]
      summary: Compares a schema with one version
      parameters:
        - {$ref: "#/components/parameters/RegistryVerbose"}
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryNewSchema"}}}}
      responses:
        "200": {description: The result., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryVerdict"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /mode:
    get:
      operationId: registryGetDefaultMode
      tags: [registry]
      summary: Returns the default mode
      responses:
        "200": {description: The mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: registrySetDefaultMode
      tags: [registry]
      summary: Sets the default mode
      parameters:
        - {$ref: "#/components/parameters/RegistryForce"}
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
      responses:
        "200": {description: The new mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteDefaultMode
      tags: [registry]
      summary: Removes the default mode
      responses:
        "200": {description: The previous mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /mode/{subject}:
    parameters: [{$ref: "#/components/parameters/Subject"}]
    get:
      operationId: registryGetSubjectMode
      tags: [registry]
      summary: Returns a subject's mode
      parameters:
        - {$ref: "#/components/parameters/RegistryInheritedMode"}
      responses:
        "200": {description: The mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    put:
      operationId: registrySetSubjectMode
      tags: [registry]
      summary: Sets a subject's mode
      parameters:
        - {$ref: "#/components/parameters/RegistryForce"}
      requestBody: {required: true, content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
      responses:
        "200": {description: The new mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
    delete:
      operationId: registryDeleteSubjectMode
      tags: [registry]
      summary: Removes a subject's mode
      responses:
        "200": {description: The previous mode., content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryMode"}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /contexts:
    get:
      operationId: registryListContexts
      tags: [registry]
      summary: Lists the default context
      responses:
        "200": {description: The only context., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, items: {type: string}}}}}
        default: {$ref: "#/components/responses/RegistryError"}
  /associations/resources/{namespace}/{name}:
    parameters: [{$ref: "#/components/parameters/RegistryNamespace"}, {$ref: "#/components/parameters/RegistryResource"}]
    get:
      operationId: registryListAssociations
      tags: [registry]
      summary: Returns an empty list, so that a serializer derives the subject from the topic
      responses:
        "200": {description: No associations., content: {application/vnd.schemaregistry.v1+json: {schema: {type: array, maxItems: 0}}}}
        default: {$ref: "#/components/responses/RegistryError"}

components:
  responses:
    RegistryError:
      description: The request failed.
      content: {application/vnd.schemaregistry.v1+json: {schema: {$ref: "#/components/schemas/RegistryError"}}}
    RegistryText:
      description: The schema. Protobuf and XSD are text/plain.
      content: {application/vnd.schemaregistry.v1+json: {schema: {}}, text/plain: {schema: {type: string}}}
  parameters:
    RegistryDeleted: {name: deleted, in: query, schema: {type: boolean, default: false}, description: Includes soft-deleted versions.}
    RegistryDeletedOnly: {name: deletedOnly, in: query, schema: {type: boolean, default: false}, description: Lists only what is soft-deleted.}
    RegistryPermanent: {name: permanent, in: query, schema: {type: boolean, default: false}, description: Removes what is already soft-deleted.}
    RegistryLatestOnly: {name: latestOnly, in: query, schema: {type: boolean, default: false}, description: Lists only the latest version of each subject.}
    RegistryVerbose: {name: verbose, in: query, schema: {type: boolean, default: false}, description: Adds messages.}
    RegistryDefaultToGlobal: {name: defaultToGlobal, in: query, schema: {type: boolean, default: false}, description: Returns the default instead of error 40408.}
    RegistryInheritedMode: {name: defaultToGlobal, in: query, schema: {type: boolean, default: true}, description: Returns the default instead of error 40409.}
    RegistryForce: {name: force, in: query, schema: {type: boolean, default: false}, description: Allows IMPORT although there are schemas.}
    RegistryKey: {name: key, in: query, schema: {type: array, items: {type: string}}}
    RegistryValue: {name: value, in: query, schema: {type: array, items: {type: string}}, description: One for each key.}
    RegistryId: {name: id, in: path, required: true, schema: {type: integer}}
    RegistryNamespace: {name: namespace, in: path, required: true, schema: {type: string}}
    RegistryResource: {name: name, in: path, required: true, schema: {type: string}}
    RegistryPrefix: {name: subjectPrefix, in: query, schema: {type: string}}
    RegistryFormat: {name: format, in: query, schema: {type: string}, description: The value serialized returns Protobuf as a FileDescriptorProto in base64.}
    RegistryOffset: {name: offset, in: query, schema: {type: integer, minimum: 0, default: 0}}
    RegistryLimit: {name: limit, in: query, schema: {type: integer, default: -1}, description: Negative for no limit.}
  schemas:
    RegistryError:
      type: object
      required: [error_code, message]
      properties:
        error_code: {type: integer, description: "Confluent's code, such as 40401, or else the status."}
        message: {type: string}
    RegistryNewSchema:
      type: object
      required: [schema]
      properties:
        schema: {type: string, description: "For Protobuf: the source, or a FileDescriptorProto in base64."}
        schemaType: {type: string, enum: [AVRO, JSON, PROTOBUF, XSD], default: AVRO}
        metadata: {$ref: "#/components/schemas/RegistryContract"}
        ruleSet: {$ref: "#/components/schemas/RegistryContract"}
        id: {type: integer, description: Only in the mode IMPORT.}
        guid: {type: string, description: Only with `id`.}
        version: {type: integer, description: "Without an id, it must be the next number."}
        references: {type: array, items: {$ref: "#/components/schemas/SchemaReference"}}
    RegistryGuid:
      type: string
      description: 'Names the schema in record headers. Returned only with the request header `Confluent-Accept-Unknown-Properties: true` or `Confluent-Client-Version`.'
    RegistrySchema:
      type: object
      required: [schema]
      properties:
        guid: {$ref: "#/components/schemas/RegistryGuid"}
        schema: {type: string}
        schemaType: {type: string, enum: [JSON, PROTOBUF, XSD], description: Absent for Avro.}
        references: {type: array, items: {$ref: "#/components/schemas/SchemaReference"}, description: Absent if there are none.}
        metadata: {$ref: "#/components/schemas/RegistryContract"}
        ruleSet: {$ref: "#/components/schemas/RegistryContract"}
    RegistryVersion:
      type: object
      required: [subject, version, id, schema]
      properties:
        legacySemantics: {type: array, items: {type: string, enum: [subject, schema]}, description: What has the legacy semantics.}
        guid: {$ref: "#/components/schemas/RegistryGuid"}
        subject: {type: string}
        version: {type: integer}
        id: {type: integer}
        schema: {type: string}
        schemaType: {$ref: "#/components/schemas/RegistrySchema/properties/schemaType"}
        references: {$ref: "#/components/schemas/RegistrySchema/properties/references"}
        metadata: {$ref: "#/components/schemas/RegistryContract"}
        ruleSet: {$ref: "#/components/schemas/RegistryContract"}
    RegistryContract: {type: object, additionalProperties: true, description: "Stored for clients, which interpret it."}
    RegistryCompatibility: {type: string, enum: [NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FORWARD_TRANSITIVE, FULL, FULL_TRANSITIVE]}
    RegistryConfig:
      type: object
      properties:
        normalize: {type: boolean, description: Has no effect.}
        compatibility: {$ref: "#/components/schemas/RegistryCompatibility"}
    RegistryLevel:
      type: object
      required: [compatibilityLevel]
      properties:
        compatibilityLevel: {$ref: "#/components/schemas/RegistryCompatibility"}
    RegistryVerdict:
      type: object
      required: [is_compatible]
      properties:
        is_compatible: {type: boolean}
        messages: {type: array, items: {type: string}, description: Only with verbose. One sentence for each breaking change.}
    RegistryMode:
      type: object
      required: [mode]
      properties:
        mode: {type: string, enum: [READWRITE, READONLY, READONLY_OVERRIDE, IMPORT]}
