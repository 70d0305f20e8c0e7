package dev.funes.cli.produce;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.InputFiles;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextOptions;
import dev.funes.cli.format.ByteEscapes;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.JsonSource;
import dev.funes.cli.format.RecordSource;
import dev.funes.cli.format.TypedBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that say where the records of {@code produce} come from and how they are read. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class InputOptions {
  /** How the input is to be read. */
  enum InputFormat {
    LINES,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Mixin private TextOptions text;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      converter = ArgumentRules.AnyBytes.class,
      description = "Read records from this file. Use - for standard input.")
  private @Nullable String file;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "SEP",
      converter = ArgumentRules.AnyBytes.class,
      description =
          "Split each line into key and value at the first SEP. Use \\t for a tab. A line"
              + " without SEP has no key.")
  private @Nullable String keySeparator;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      defaultValue = "lines",
      description =
          "Input format: lines, or json for the output of 'consume -f json', including"
              + " partitions and timestamps. Default: ${DEFAULT-VALUE}.")
  private InputFormat format;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      converter = ArgumentRules.AnyBytes.class,
      description = "Key for records that have no key of their own.")
  private @Nullable String key;

  @Option(
      names = {"-Z", "--tombstone"},
      description = "Write an empty value as null (a tombstone), and an empty key as no key.")
  private boolean tombstone;

  @Option(names = "--whole", description = "Write the entire input as one record, byte for byte.")
  private boolean whole;

  /** Validates the options and opens the input: the VALUE arguments, if there are any. */
  RecordSource open(List<String> values, InputStream standardInput) throws IOException {
    check(values);
    RecordSource source = source(values, standardInput);
    return key == null && !tombstone
        ? source
        : new KeyedSource(source, key == null ? null : TypedBytes.encode(key), tombstone);
  }

  private void check(List<String> values) {
    text.check();
    boolean json = format == InputFormat.JSON;
    reject(!values.isEmpty() && file != null, "use VALUE arguments or --file, not both");
    reject(
        json && keySeparator != null,
        "-K cannot be used with -f json; set the key field of each JSON record");
    reject(
        json && text.isRaw(), "--raw cannot be used with -f json; put binary data in value_base64");
    reject(
        whole && !values.isEmpty(), "--whole reads standard input or --file, not VALUE arguments");
    reject(
        whole && (json || keySeparator != null || text.isCrlf()),
        "--whole cannot be used with -K, -f json or --crlf; use -k to set the key");
  }

  private void reject(boolean condition, String message) {
    if (condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private RecordSource source(List<String> values, InputStream standardInput) throws IOException {
    byte[] separator = keySeparator == null ? null : ByteEscapes.parse(keySeparator);
    reject(separator != null && separator.length == 0, "-K: the key separator is empty");
    if (!values.isEmpty()) {
      return switch (format) {
        case LINES -> new ValueSource(values, separator);
        case JSON ->
            new JsonSource(new ByteArrayInputStream(TypedBytes.encode(String.join("\n", values))));
      };
    }
    InputStream in =
        file == null || file.equals("-") ? standardInput : InputFiles.open(TypedBytes.path(file));
    return switch (format) {
      case LINES -> whole ? new SingleRecordSource(in) : text.lines(in, separator);
      case JSON -> new JsonSource(in);
    };
  }

  /** Call before the first read if each value is a JSON or XML document. */
  void readDocuments() {
    text.removeCarriageReturns();
  }

  /** True if the record came from a line with nothing but white space. */
  boolean isBlankLine(InputRecord record, List<String> values) {
    byte[] value = record.value();
    if (value == null
        || !values.isEmpty()
        || whole
        || format != InputFormat.LINES
        || (keySeparator != null && record.key() != null)) {
      return false;
    }
    for (byte each : value) {
      if (each != ' ' && each != '\t') {
        return false;
      }
    }
    return true;
  }

  boolean isRaw() {
    return text.isRaw();
  }

  /** The value of {@code --file}, or null. */
  @Nullable String file() {
    return file;
  }

  /** What messages call one item of the input. */
  String unit(List<String> values) {
    return values.isEmpty() && !whole ? "line" : "value";
  }

  /** True if a person types the records, one per line. */
  boolean isTypedLines(List<String> values) {
    return values.isEmpty() && file == null && !whole && Terminal.onStandardInput();
  }
}
