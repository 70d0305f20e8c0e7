package dev.funes.client;

/** A version of a subject with its schema. Immutable. */
public final class RegisteredSchema {
  private final dev.funes.proto.v1.SubjectVersion version;
  private final dev.funes.proto.v1.Schema schema;
  private final boolean created;

  RegisteredSchema(
      dev.funes.proto.v1.SubjectVersion version,
      dev.funes.proto.v1.Schema schema,
      boolean created) {
    this.version = version;
    this.schema = schema;
    this.created = created;
  }

  /** Returns the subject, the version number and the id. */
  public SubjectVersion version() {
    return new SubjectVersion(version);
  }

  /** Returns the schema as it was first registered. */
  public Schema schema() {
    return new Schema(schema);
  }

  /** Returns whether the call added the version. It can be false after a lost response. */
  public boolean created() {
    return created;
  }

  @Override
  public String toString() {
    return "RegisteredSchema[version=%s, schema=%s]".formatted(version(), schema());
  }
}
