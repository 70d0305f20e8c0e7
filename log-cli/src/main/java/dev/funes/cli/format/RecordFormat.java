package dev.funes.cli.format;

import dev.funes.record.LogRecord;
import java.io.IOException;

/** An output format for records. Implementations may be stateful and are not thread-safe. */
public interface RecordFormat {
  /** The value and a newline, which reproduces the lines that {@code produce} read. */
  String DEFAULT = "%v\\n";

  /** Prints one record to the sink. */
  void write(String topic, int partition, LogRecord record, ByteSink out) throws IOException;

  /**
   * Parses the value of {@code -f}: {@code json}, {@code raw} or a format string.
   *
   * @throws IllegalArgumentException with one line for the user
   */
  static RecordFormat parse(String text) {
    return parse(text, Decoding.NONE);
  }

  /** JSON marks decoded records, so that {@code produce} encodes them again. */
  static RecordFormat parse(String text, Decoding decoded) {
    return switch (text) {
      case "json" -> new JsonRecordFormat(decoded);
      case "raw" -> new RawFormat();
      default -> FormatString.parse(text);
    };
  }

  /** Prints values with no separator. */
  record RawFormat() implements RecordFormat {
    @Override
    public void write(String topic, int partition, LogRecord record, ByteSink out)
        throws IOException {
      byte[] value = record.value();
      if (value != null) {
        out.write(value);
      }
    }
  }
}
