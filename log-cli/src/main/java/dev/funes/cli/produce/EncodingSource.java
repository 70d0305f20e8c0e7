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
import dev.funes.record.SchemaHeader;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys and values of a source to a topic's schemas. It returns the records before the
 * first one that does not match, and then fails. One thread calls it.
 *
 * <p>A key or value that names its schema is already encoded, and stays unchanged. Anything else is
 * encoded or rejected.
 */
final class EncodingSource implements RecordSource {
  private final ReadAhead input;
  private final Predicate<InputRecord> blank;
  private final @Nullable SchemaMode mode;
  private final @Nullable PartEncoder keys;
  private final @Nullable PartEncoder values;
  private Iterator<InputRecord> records = List.<InputRecord>of().iterator();

  /**
   * The mode is null if the topic does not validate, and an encoder if its part stays unchanged.
   */
  EncodingSource(
      RecordSource source,
      Predicate<InputRecord> blank,
      @Nullable SchemaMode mode,
      @Nullable PartEncoder keys,
      @Nullable PartEncoder values) {
    this.input = ReadAhead.start(source);
    this.blank = blank;
    this.mode = mode;
    this.keys = keys;
    this.values = values;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    while (records.hasNext() || readBatch()) {
      InputRecord record = records.next();
      Result key = keys != null && encodesKey(record) ? keys.next() : null;
      Result value = values != null && encodesValue(record) ? values.next() : null;
      if (values == null || !blank.test(record)) {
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
    byte[] given = record.value();
    EncodedPart encoded = value == null ? null : value.part();
    EncodedPart encodedKey = key == null ? null : key.part();
    if (values != null
        && given != null
        && encoded == null
        && (value != null || !isEncoded(SchemaHeader.VALUE, record))) {
      throw new BadInputException(
          record.lineNumber(), "the value " + problem(value, values, record) + advice(given));
    }
    if (keys != null
        && record.key() != null
        && encodedKey == null
        && !isEncoded(SchemaHeader.KEY, record)) {
      throw new BadInputException(
          record.lineNumber(),
          "the key "
              + problem(key, keys, record)
              + " (to write it unchanged, use --no-encode-key)");
    }
    List<Header> headers =
        encodedKey == null
            ? record.headers()
            : SchemaHeader.KEY.update(record.headers(), encodedKey);
    return new InputRecord(
        record.lineNumber(),
        record.partition(),
        record.timestampMillis(),
        encodedKey == null ? record.key() : encodedKey.bytes(),
        encoded == null ? given : encoded.bytes(),
        encoded == null ? headers : SchemaHeader.VALUE.update(headers, encoded),
        record.isStored(),
        Map.of());
  }

  /** The result is null if the part was not sent for encoding. */
  private static String problem(@Nullable Result result, PartEncoder encoder, InputRecord record) {
    if (result != null) {
      return result.problem();
    }
    return (record.isStored()
            ? "is a copy that is not encoded with subject "
            : "is neither text nor encoded with subject ")
        + encoder.subject();
  }

  /** Only in a stored record is a header known to describe the bytes beside it. */
  private static boolean isEncoded(SchemaHeader which, InputRecord record) {
    EncodedPart part =
        which.part(
            which == SchemaHeader.KEY ? record.key() : record.value(),
            record.isStored() ? record.headers() : List.of());
    return part != null && part.mayNameSchema();
  }

  private static boolean isCopyWithHeader(InputRecord record) {
    EncodedPart value = SchemaHeader.VALUE.part(record.value(), record.headers());
    return record.isStored() && value != null && value.hasHeader();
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
      return " (for JSON on several lines, use -f objects; for one document, --whole)";
    }
    if (text.equals("[") || text.startsWith("[{")) {
      return " (to write each item of an array as a record, use -f objects)";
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
