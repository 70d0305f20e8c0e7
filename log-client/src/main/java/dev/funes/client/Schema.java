package dev.funes.client;

import com.google.protobuf.ByteString;
import java.util.List;

/** The text of a schema, with its type and references. Immutable. */
public final class Schema {
  private final dev.funes.proto.v1.Schema message;

  Schema(dev.funes.proto.v1.Schema message) {
    this.message = message;
  }

  /** Returns a schema without references. The node parses it when it is sent. */
  public static Schema of(SchemaType type, String text) {
    return new Schema(builder(type).setText(text).build());
  }

  /** Like {@link #of}, for the bytes of a file. The node detects their encoding. */
  public static Schema ofFile(SchemaType type, byte[] content) {
    return new Schema(builder(type).setFile(ByteString.copyFrom(content)).build());
  }

  private static dev.funes.proto.v1.Schema.Builder builder(SchemaType type) {
    return dev.funes.proto.v1.Schema.newBuilder().setType(SchemaMessages.toProto(type));
  }

  /** Returns a copy with one more reference. */
  public Schema withReference(SchemaReference reference) {
    dev.funes.proto.v1.Schema.Builder copy = message.toBuilder();
    copy.addReferencesBuilder()
        .setName(reference.name())
        .setSubject(reference.subject())
        .setVersion(reference.version());
    return new Schema(copy.build());
  }

  /**
   * Returns a copy with the metadata and rule set that Confluent's clients interpret. Each is a
   * JSON object, or empty.
   */
  public Schema withContract(String metadata, String ruleSet) {
    return new Schema(message.toBuilder().setMetadata(metadata).setRuleSet(ruleSet).build());
  }

  /** Returns a copy with the GUID that another registry gave it. Only an import keeps that. */
  public Schema withGuid(String guid) {
    return new Schema(message.toBuilder().setGuid(guid).build());
  }

  /** Returns the GUID by which record headers name a registered schema, or an empty string. */
  public String guid() {
    return message.getGuid();
  }

  /** Returns the type. */
  public SchemaType type() {
    return SchemaMessages.of(message.getType());
  }

  /** Returns the text. It is empty for a schema from {@link #ofFile}. */
  public String text() {
    return message.getText();
  }

  /** Returns the direct references. */
  public List<SchemaReference> references() {
    return message.getReferencesList().stream()
        .map(each -> new SchemaReference(each.getName(), each.getSubject(), each.getVersion()))
        .toList();
  }

  /** Returns the metadata as a JSON object, or an empty string. */
  public String metadata() {
    return message.getMetadata();
  }

  /** Returns the rule set as a JSON object, or an empty string. */
  public String ruleSet() {
    return message.getRuleSet();
  }

  dev.funes.proto.v1.Schema message() {
    return message;
  }

  @Override
  public String toString() {
    return "Schema[type=%s, references=%s]".formatted(type(), references());
  }
}
