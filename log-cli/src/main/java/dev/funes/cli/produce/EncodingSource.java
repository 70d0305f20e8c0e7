package dev.funes.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.BadInputException;
import dev.funes.cli.format.InputRecord;
import dev.funes.cli.format.RecordSource;
import dev.funes.cli.format.Utf8Detector;
import dev.funes.client.ConvertedValue;
import dev.funes.client.FunesException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Has a node convert the values of a source to a topic's schema. It returns the records before the
 * first value that does not match, and then fails. One thread calls it.
 */
final class EncodingSource implements RecordSource {
  /** Converts documents, and returns one result for each. */
  interface Encoder {
    List<ConvertedValue> encode(List<byte[]> documents);
  }

  private final ReadAhead input;
  private final Predicate<InputRecord> skipped;
  private final boolean framed;
  private final Encoder encoder;
  private Iterator<InputRecord> records = List.<InputRecord>of().iterator();
  private Iterator<ConvertedValue> values = List.<ConvertedValue>of().iterator();

  EncodingSource(
      RecordSource source, Predicate<InputRecord> skipped, boolean framed, Encoder encoder) {
    this.input = ReadAhead.start(source);
    this.skipped = skipped;
    this.framed = framed;
    this.encoder = encoder;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    while (!records.hasNext()) {
      List<InputRecord> read = input.take();
      if (read.isEmpty()) {
        return null;
      }
      encode(read.stream().filter(skipped.negate()).toList());
    }
    InputRecord record = records.next();
    byte[] document = document(record);
    if (document == null) {
      return record;
    }
    ConvertedValue encoded = values.next();
    if (encoded.problem() != null) {
      throw new BadInputException(
          record.lineNumber(),
          "the value does not match the topic's schema: "
              + Terminal.printable(encoded.problem())
              + advice(document));
    }
    return new InputRecord(
        record.lineNumber(),
        record.partition(),
        record.timestampMillis(),
        record.key(),
        encoded.value(),
        record.headers());
  }

  private void encode(List<InputRecord> batch) throws IOException {
    List<byte[]> documents = new ArrayList<>();
    for (InputRecord record : batch) {
      byte[] document = document(record);
      if (document != null) {
        documents.add(document);
      }
    }
    try {
      values = encoder.encode(documents).iterator();
    } catch (FunesException e) {
      throw new IOException(e.getMessage(), e); // The delivery then finishes the earlier records.
    }
    records = batch.iterator();
  }

  /** Returns null for a tombstone, and for a value that is already framed. */
  private byte @Nullable [] document(InputRecord record) {
    byte[] value = record.value();
    return value == null || (framed && value.length > 0 && value[0] == 0) ? null : value;
  }

  private static String advice(byte[] document) {
    String text = new String(document, UTF_8).strip();
    if (text.equals("{") || (text.startsWith("<?xml") && text.endsWith("?>"))) {
      return " (for one document on several lines, use --whole)";
    }
    if (text.equals("[") || text.startsWith("[{")) {
      return " (to write each item of an array as a record, convert it with jq -c '.[]')";
    }
    return Utf8Detector.isValid(document) && text.chars().noneMatch(c -> c < '\t')
        ? ""
        : " (the value is not UTF-8 text; if it is already encoded, use --no-encode)";
  }

  /** Leaves the underlying source open. */
  @Override
  public void close() {
    input.close();
  }
}
