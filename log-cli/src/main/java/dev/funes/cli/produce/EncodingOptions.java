package dev.funes.cli.produce;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.format.RecordSource;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.SchemaMode;
import dev.funes.client.TopicDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how {@code produce} treats a topic with a schema. */
final class EncodingOptions {
  @Option(
      names = "--no-encode",
      description =
          "Write values unchanged. By default, JSON input is encoded to the topic's schema.")
  private boolean unchanged;

  @Option(
      names = "--message",
      paramLabel = "NAME",
      description =
          "The full name of the Protobuf message to encode. Default: the first in the subject's first version.")
  private @Nullable String message;

  /** Returns a source of values that the topic accepts. The caller closes both sources. */
  RecordSource apply(
      RecordSource source,
      InputOptions input,
      List<String> values,
      TopicDetails topic,
      Admin admin) {
    String name = topic.info().name();
    SchemaMode mode = topic.schema().mode();
    if (message != null && (unchanged || mode == null)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--message requires a topic with a schema, and cannot be used with --no-encode");
    }
    String type = message == null ? "" : message;
    if (unchanged || mode == null) {
      return source;
    }
    input.readDocuments();
    EncodingSource.Encoder encoder = documents -> admin.schemas().encode(name, type, documents);
    try {
      var _ = encoder.encode(List.of(new byte[0])); // Fails before any input is read.
    } catch (FunesException e) {
      // Plain JSON or XML needs no conversion, so the permission to write is enough.
      if (e.code() == ErrorCode.PERMISSION_DENIED && mode == SchemaMode.PLAIN && message == null) {
        return source;
      }
      throw e;
    }
    return new EncodingSource(
        source, record -> input.isBlankLine(record, values), mode == SchemaMode.FRAMED, encoder);
  }
}
