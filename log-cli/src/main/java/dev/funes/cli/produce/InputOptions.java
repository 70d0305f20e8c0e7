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
import dev.funes.schema.ValueType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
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
    CSV,
    TSV,
    OBJECTS,
    JSON;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      converter = ArgumentRules.AnyBytes.class,
      description = "Read this file; - is standard input.")
  private @Nullable String file;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "SEP",
      converter = ArgumentRules.AnyBytes.class,
      description = "Split each line into key and value at the first SEP, such as : or \\t.")
  private @Nullable String keySeparator;

  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      description =
          "lines; csv or tsv with a header; objects (JSON); or json (records, as consume prints them). Default: by the extension of --file, or lines.")
  private @Nullable InputFormat givenFormat;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "The character between CSV columns.")
  private @Nullable Character delimiter;

  @Option(
      names = "--key-field",
      paramLabel = "FIELD",
      description = "The column or JSON field that has the key.")
  private @Nullable String keyField;

  @Mixin private TextOptions text;

  private Supplier<List<ValueType>> valueTypes = List::of;

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      converter = ArgumentRules.AnyBytes.class,
      description = "The key of records that have none.")
  private @Nullable String key;

  @Option(
      names = {"-Z", "--tombstone"},
      description = "Write an empty value as null (a tombstone), and an empty key as no key.")
  private boolean tombstone;

  @Option(names = "--whole", description = "Write the entire input as one record.")
  private boolean whole;

  /** Validates the options and opens the input: the VALUE arguments, if there are any. */
  RecordSource open(List<String> values, InputStream standardInput) throws IOException {
    check(values);
    RecordSource read = source(values, standardInput);
    RecordSource source =
        keyField == null
            ? read
            : new KeyFieldSource(read, keyField, record -> isBlankLine(record, values));
    return key == null && !tombstone
        ? source
        : new KeyedSource(source, key == null ? null : TypedBytes.encode(key), tombstone);
  }

  private void check(List<String> values) {
    text.check();
    boolean isLines = format() == InputFormat.LINES;
    String name = "-f " + format();
    reject(!values.isEmpty() && file != null, "use VALUE arguments or --file, not both");
    reject(
        !isLines && keySeparator != null, "-K cannot be used with " + name + "; use --key-field");
    reject(
        !isLines && text.isRaw(),
        "--raw cannot be used with " + name + "; with -f json, put binary data in value_base64");
    reject(
        keyField != null && (key != null || keySeparator != null),
        "--key-field cannot be used with -k or -K");
    reject(delimiter != null && format() != InputFormat.CSV, "--delimiter requires -f csv");
    reject(
        whole && !values.isEmpty(), "--whole reads standard input or --file, not VALUE arguments");
    reject(
        whole && (!isLines || keySeparator != null || text.isCrlf()),
        "--whole cannot be used with -K, -f or --crlf; use -k to set the key");
  }

  private InputFormat format() {
    if (givenFormat != null) {
      return givenFormat;
    }
    String name =
        file == null || whole || keySeparator != null || text.isRaw()
            ? ""
            : file.toLowerCase(Locale.ROOT);
    return switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
      case ".csv" -> InputFormat.CSV;
      case ".tsv" -> InputFormat.TSV;
      case ".json" -> InputFormat.OBJECTS;
      default -> InputFormat.LINES;
    };
  }

  private void reject(boolean condition, String message) {
    if (condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private RecordSource source(List<String> values, InputStream standardInput) throws IOException {
    byte[] separator = keySeparator == null ? null : ByteEscapes.parse(keySeparator);
    reject(separator != null && separator.length == 0, "-K: the key separator is empty");
    if (!values.isEmpty() && format() == InputFormat.LINES) {
      return new ValueSource(values, separator);
    }
    InputStream in =
        !values.isEmpty()
            ? new ByteArrayInputStream(TypedBytes.encode(String.join("\n", values)))
            : file == null || file.equals("-")
                ? standardInput
                : InputFiles.open(TypedBytes.path(file));
    return switch (format()) {
      case LINES ->
          whole ? new SingleRecordSource(in) : text.lines(in, separator, givenFormat == null);
      case CSV -> new CsvRowSource(in, delimiter == null ? ',' : delimiter, () -> valueTypes.get());
      case TSV -> new CsvRowSource(in, '\t', () -> valueTypes.get());
      case OBJECTS -> new ObjectSource(in, givenFormat == null);
      case JSON -> new JsonSource(in);
    };
  }

  /** Call before the first read, with the types of the topic's schema, newest first. */
  void readCellsAs(Supplier<List<ValueType>> types) {
    valueTypes = types;
  }

  /** True if the record came from a line with nothing but white space. */
  boolean isBlankLine(InputRecord record, List<String> values) {
    byte[] value = record.value();
    if (value == null
        || !values.isEmpty()
        || whole
        || format() != InputFormat.LINES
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

  /** The value of {@code --file} if each of its lines is a record, or null. */
  @Nullable String fileOfLines() {
    return format() == InputFormat.LINES || format() == InputFormat.JSON ? file : null;
  }

  /** What messages call one item of the input. */
  String unit(List<String> values) {
    return format() == InputFormat.OBJECTS
        ? "object"
        : values.isEmpty() && !whole ? "line" : "value";
  }

  /** True if a person types the records, one per line. */
  boolean isTypedLines(List<String> values) {
    return values.isEmpty()
        && file == null
        && !whole
        && format() == InputFormat.LINES
        && Terminal.onStandardInput();
  }
}
