package dev.funes.client;

import dev.funes.proto.v1.Topic;

/** Converts the values of the schema registry. Enum constants correspond by name. */
final class SchemaMessages {
  private static final String TYPE = "SCHEMA_TYPE_";
  private static final String COMPATIBILITY = "COMPATIBILITY_";
  private static final String MODE = "SCHEMA_MODE_";
  private static final String REGISTRY_MODE = "REGISTRY_MODE_";

  private SchemaMessages() {}

  static dev.funes.proto.v1.SchemaType toProto(SchemaType type) {
    return dev.funes.proto.v1.SchemaType.valueOf(TYPE + SecurityMessages.knownName(type));
  }

  static dev.funes.proto.v1.Compatibility toProto(Compatibility mode) {
    return dev.funes.proto.v1.Compatibility.valueOf(
        COMPATIBILITY + SecurityMessages.knownName(mode));
  }

  static dev.funes.proto.v1.TopicSchema toProto(TopicSchema schema) {
    var message = dev.funes.proto.v1.TopicSchema.newBuilder();
    if (schema.subject() != null) {
      message.setSubject(schema.subject());
    }
    if (schema.mode() != null) {
      message.setMode(
          dev.funes.proto.v1.SchemaMode.valueOf(MODE + SecurityMessages.knownName(schema.mode())));
    }
    return message.build();
  }

  static dev.funes.proto.v1.RegistryMode toProto(RegistryMode mode) {
    return dev.funes.proto.v1.RegistryMode.valueOf(
        REGISTRY_MODE + SecurityMessages.knownName(mode));
  }

  static RegistryMode of(dev.funes.proto.v1.RegistryMode mode) {
    return SecurityMessages.constant(REGISTRY_MODE, mode, RegistryMode.UNKNOWN);
  }

  static SchemaType of(dev.funes.proto.v1.SchemaType type) {
    return SecurityMessages.constant(TYPE, type, SchemaType.UNKNOWN);
  }

  static Compatibility of(dev.funes.proto.v1.Compatibility mode) {
    return SecurityMessages.constant(COMPATIBILITY, mode, Compatibility.UNKNOWN);
  }

  static TopicSchema of(Topic topic) {
    return topic.hasSchema()
        ? TopicSchema.of(topic.getSchema().getSubject())
            .withMode(
                SecurityMessages.constant(MODE, topic.getSchema().getMode(), SchemaMode.UNKNOWN))
        : TopicSchema.NONE;
  }
}
