package dev.funes.cli.topic;

import dev.funes.cli.common.EnumChoices;
import dev.funes.client.SchemaMode;
import dev.funes.client.TopicSchema;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The schema of a topic, as options of create and alter. */
final class SchemaOptions {
  @Option(
      names = "--schema",
      paramLabel = "SUBJECT",
      description = "Reject values that do not match this subject. See 'funes schema'.")
  private @Nullable String subject;

  @Option(
      names = "--schema-mode",
      paramLabel = "MODE",
      description =
          "framed: a value starts with a schema id, as Confluent's serializers write it. plain: it has no prefix. Default: framed for Avro and Protobuf, otherwise plain.")
  private @Nullable String mode;

  /** Returns {@link TopicSchema#UNCHANGED} if neither option was given. */
  TopicSchema schema() {
    TopicSchema schema = subject == null ? TopicSchema.UNCHANGED : TopicSchema.of(subject);
    return mode == null
        ? schema
        : schema.withMode(EnumChoices.parse("--schema-mode", mode, SchemaMode.class));
  }
}
