package dev.funes.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.cli.produce.PartEncoder.Result;
import dev.funes.client.SchemaMode;
import dev.funes.record.EncodedPart;
import dev.funes.record.Header;
import dev.funes.record.SchemaFrame;
import dev.funes.record.SchemaHeader;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys and values of a source to a topic's schemas. It returns the records before the
 * first one that does not match, and then fails. One thread calls it.
 *
 * <p>A topic that does not validate may have scripts that write bytes. So a value that is framed or
 * is not JSON stays unchanged there, together with its key. A copy of a stored record keeps its
 * bytes, except for a value that the topic would reject.
 */
final class EncodingSource implements RecordSource {
  private static final Pattern JSON_START = Pattern.compile("[\\s\\uFEFF]*+(\\{|\\[\\s*+(\\{|$))");

  private static final int GUESSES_SHOWN_MAX = 10;

  private final ReadAhead input;
  private final Predicate<InputRecord> blank;
  private final @Nullable SchemaMode mode;
  private final @Nullable PartEncoder keys;
  private final @Nullable PartEncoder values;
  private final PrintWriter err;
  private final Set<String> warnedParts = new HashSet<>();
  private Iterator<InputRecord> records = List.<InputRecord>of().iterator();
  private boolean skipsBlankLines;
  private int guesses;

  /**
   * The mode is null if the topic does not validate, and an encoder if its part stays unchanged.
   */
  EncodingSource(
      RecordSource source,
      Predicate<InputRecord> blank,
      @Nullable SchemaMode mode,
      @Nullable PartEncoder keys,
      @Nullable PartEncoder values,
      PrintWriter err) {
    this.input = ReadAhead.start(source);
    this.blank = blank;
    this.mode = mode;
    this.keys = keys;
    this.values = values;
    this.err = err;
    this.skipsBlankLines = mode != null;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    while (records.hasNext() || readBatch()) {
      InputRecord record = records.next();
      Result key = keys != null && encodesKey(record) ? keys.next() : null;
      Result value = values != null && encodesValue(record) ? values.next() : null;
      if (!skipsBlankLines || !blank.test(record)) {
        return convert(record, key, value);
      }
    }
    return null;
  }

  private boolean readBatch() throws IOException {
    List<InputRecord> batch = input.take();
    if (keys != null) {
      keys.encode(SchemaHeader.KEY, batch.stream().filter(EncodingSource::encodesKey).toList());
    }
    if (values != null) {
      values.encode(SchemaHeader.VALUE, batch.stream().filter(this::encodesValue).toList());
    }
    records = batch.iterator();
    return records.hasNext();
  }

  private InputRecord convert(InputRecord record, @Nullable Result key, @Nullable Result value)
      throws BadInputException {
    if (isCopyWithHeader(record)) {
      return record;
    }
    if (record.isStored() && isText(record.key())) {
      warn("key", keys, record);
    }
    byte[] given = record.value();
    EncodedPart encoded = value == null ? null : value.part();
    EncodedPart encodedKey = key == null ? null : key.part();
    if (given != null && encoded == null) {
      if (value != null
          && (mode != null || JSON_START.matcher(new String(given, UTF_8)).lookingAt())) {
        throw new BadInputException(
            record.lineNumber(), "the value " + value.problem() + advice(given));
      }
      if (values != null || SchemaFrame.isIn(given)) {
        warn("value", SchemaFrame.isIn(given) ? null : values, record);
        warn("key", key == null ? null : keys, record);
        return record;
      }
    }
    if (key != null && encodedKey == null) {
      throw new BadInputException(
          record.lineNumber(),
          "the key " + key.problem() + " (to write it unchanged, use --no-encode-key)");
    }
    skipsBlankLines |= encoded != null;
    List<Header> headers = apply(SchemaHeader.KEY, key, record, record.headers());
    return new InputRecord(
        record.lineNumber(),
        record.partition(),
        record.timestampMillis(),
        encodedKey == null ? record.key() : encodedKey.bytes(),
        encoded == null ? given : encoded.bytes(),
        apply(SchemaHeader.VALUE, value, record, headers),
        record.isStored(),
        Map.of());
  }

  /** Prints the warning of a result, and returns the headers that its record needs. */
  private List<Header> apply(
      SchemaHeader which, @Nullable Result result, InputRecord record, List<Header> headers) {
    if (result == null || result.part() == null) {
      return headers;
    }
    if (!result.warning().isEmpty() && guesses < GUESSES_SHOWN_MAX) {
      guesses++;
      err.println(
          "warning: the %s of record %d: %s%s"
              .formatted(
                  which.name().toLowerCase(Locale.ROOT),
                  record.lineNumber(),
                  result.warning(),
                  guesses == GUESSES_SHOWN_MAX ? "; further warnings are omitted" : ""));
      err.flush();
    }
    return which.update(headers, result.part());
  }

  private static boolean isCopyWithHeader(InputRecord record) {
    EncodedPart value = SchemaHeader.VALUE.part(record.value(), record.headers());
    return record.isStored() && value != null && value.hasHeader();
  }

  private void warn(String part, @Nullable PartEncoder unused, InputRecord record) {
    if (unused != null && warnedParts.add(part)) {
      err.println(
          "warning: the %s of record %d is written unchanged, not encoded with subject %s; use --no-encode to silence this warning"
              .formatted(part, record.lineNumber(), unused.subject()));
      err.flush();
    }
  }

  private static boolean encodesKey(InputRecord record) {
    return !record.isStored() && isText(record.key());
  }

  private boolean encodesValue(InputRecord record) {
    byte[] value = record.value();
    return mode == null
        ? !record.isStored() && isText(value)
        : value != null
            && !isCopyWithHeader(record)
            && (mode == SchemaMode.PLAIN || value.length == 0 || value[0] != 0);
  }

  private static boolean isText(byte @Nullable [] bytes) {
    return bytes != null
        && IntStream.range(0, bytes.length).noneMatch(i -> bytes[i] >= 0 && bytes[i] < '\t')
        && Utf8Detector.isValid(bytes);
  }

  private String advice(byte[] document) {
    String text = new String(document, UTF_8).strip();
    if (text.equals("{") || (text.startsWith("<?xml") && text.endsWith("?>"))) {
      return " (for one document on several lines, use --whole)";
    }
    if (text.equals("[") || text.startsWith("[{")) {
      return " (to write each item of an array as a record, convert it with jq -c '.[]')";
    }
    if (mode == null) {
      return " (to write it unchanged, use --no-encode)";
    }
    return isText(document)
        ? ""
        : " (the value is not UTF-8 text; if it is already encoded, use --no-encode)";
  }

  /** Leaves the underlying source open. */
  @Override
  public void close() {
    input.close();
  }
}
