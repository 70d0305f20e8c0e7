package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.SchemaMode;
import dev.funes.client.TopicInfo;
import dev.funes.record.SchemaHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how {@code produce} treats a topic with a schema. */
final class EncodingOptions {
  @Option(names = "--no-encode", description = "Do not encode keys and values with a schema.")
  private boolean unchanged;

  @Option(names = "--no-encode-key", description = "Do not encode keys with the subject TOPIC-key.")
  private boolean keysUnchanged;

  @Option(
      names = "--message",
      paramLabel = "NAME",
      description = "The Protobuf message to encode, by its full name.")
  private @Nullable String message;

  /** Returns a source of values that the topic accepts. The caller closes both sources. */
  RecordSource apply(
      RecordSource source, InputOptions input, List<String> values, TopicInfo topic, Admin admin) {
    String name = topic.name();
    SchemaMode mode = topic.schema().mode();
    String valueSubject =
        unchanged || (mode == null && input.isRaw()) ? null : topic.valueSubject();
    String keySubject = unchanged || keysUnchanged || input.isRaw() ? null : topic.keySubject();
    if (message != null && valueSubject == null) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--message requires a topic with a schema, and cannot be used with --no-encode");
    }
    String type = message == null ? "" : message;
    PartEncoder valueEncoder =
        valueSubject == null
            ? null
            : new PartEncoder(
                valueSubject,
                (documents, origins) ->
                    admin
                        .schemas()
                        .encodeParts(name, SchemaHeader.VALUE, type, documents, origins));
    if (valueEncoder != null && mode != null) {

      valueEncoder = isNeeded(valueEncoder, mode) ? valueEncoder : null;
    }
    PartEncoder keyEncoder =
        keySubject == null
            ? null
            : new PartEncoder(
                keySubject,
                (keys, origins) ->
                    admin.schemas().encodeParts(name, SchemaHeader.KEY, "", keys, origins));
    return valueEncoder == null && keyEncoder == null
        ? source
        : new EncodingSource(
            source, record -> input.isBlankLine(record, values), mode, keyEncoder, valueEncoder);
  }

  /** Fails before any input is read if values cannot be encoded. */
  private boolean isNeeded(PartEncoder encoder, SchemaMode mode) {
    try {
      encoder.check();
      return true;
    } catch (FunesException e) {
      // Plain JSON or XML needs no conversion, so the permission to write is enough.
      if (e.code() == ErrorCode.PERMISSION_DENIED && mode == SchemaMode.PLAIN && message == null) {
        return false;
      }
      throw e;
    }
  }
}
