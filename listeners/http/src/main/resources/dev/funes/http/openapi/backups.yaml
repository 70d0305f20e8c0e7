paths:
  /api/v1/backups/last:
    get:
      operationId: getLastBackup
      tags: [cluster]
      summary: Shows the last backup of the cluster
      description: Needs DESCRIBE on the cluster. The node reads the object store after each backup, and otherwise at most every 30 seconds.
      responses:
        "200":
          description: The last complete backup, and any later attempt.
          content: {application/json: {schema: {$ref: "#/components/schemas/BackupOverview"}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  schemas:
    BackupOverview:
      type: object
      required: [configured, last, storeProblem, attempt]
      properties:
        configured: {type: boolean, description: "False if the node has no object store."}
        last: {$ref: "#/components/schemas/StoredBackup"}
        storeProblem: {type: [string, "null"], description: "Why the store cannot be read. The last backup is then unknown."}
        attempt: {$ref: "#/components/schemas/BackupAttempt"}
    StoredBackup:
      type: [object, "null"]
      required: [id, timeMillis, sizeBytes, uploadedBytes]
      properties:
        id: {type: string}
        timeMillis: {type: integer, description: "The instant that the backup shows."}
        sizeBytes: {type: integer}
        uploadedBytes: {type: integer, description: "What the store did not have before."}
    BackupAttempt:
      type: [object, "null"]
      required: [id, state, doneBytes, totalBytes]
      properties:
        id: {type: string}
        state: {type: string, enum: [running, failed]}
        doneBytes: {type: integer}
        totalBytes: {type: integer}
