package dev.funes.record;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Parses the records of one batch in order, and rejects malformed ones. */
final class RecordReader {
  /** Length, attributes, timestamp delta, offset delta, key length, value length, header count. */
  private static final int RECORD_BYTES_MIN = 7;

  /** For new records. A header of two bytes takes about a hundred once it is decoded. */
  private static final int HEADERS_MAX = 100_000;

  /** The field of the error for a record with more. */
  static final String HEADER_COUNT_FIELD = "record.headerCount";

  private static final int FIRST_LIST_CAPACITY = 1024;

  /** A result of {@link #walk}. */
  static final long MISSING_KEY = -2;

  private final RecordBatch batch;
  private final RecordInput in;
  private final boolean hasAppendTime;
  private final long baseTimestamp;

  /** The end of the current record, in consumed bytes. */
  private long end;

  private boolean skippedNullKey;

  private int lastDelta = -1;
  private long wantedOffset = -1;

  /**
   * The fields of a record that precede the bytes of its value.
   *
   * @param valueLength -1 for a null value
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared or exposed
  record Head(
      byte attributes, long timestampDelta, long offset, byte @Nullable [] key, int valueLength) {
    boolean isTombstone() {
      return valueLength == -1;
    }
  }

  private RecordReader(RecordBatch batch, RecordInput in) {
    this.batch = batch;
    this.in = in;
    this.hasAppendTime = batch.hasAppendTime();
    this.baseTimestamp = batch.baseTimestamp();
  }

  /** Decodes every record. */
  static List<LogRecord> readAll(RecordBatch batch, int uncompressedBytesMax) {
    List<LogRecord> records =
        new ArrayList<>(Math.max(0, Math.min(batch.recordCount(), FIRST_LIST_CAPACITY)));
    readWhile(batch, uncompressedBytesMax, records::add);
    return Collections.unmodifiableList(records);
  }

  /** Decodes one record at a time until the visitor returns false. */
  static void readWhile(RecordBatch batch, int uncompressedBytesMax, Predicate<LogRecord> visitor) {
    visitWhile(batch, uncompressedBytesMax, reader -> visitor.test(reader.read(reader.head())));
  }

  static long minTimestamp(RecordBatch batch) {
    long[] min = {Long.MAX_VALUE};
    visitWhile(
        batch,
        RecordBatch.UNCOMPRESSED_BYTES_MAX,
        reader -> {
          reader.in.read();
          min[0] = Math.min(min[0], reader.timestamp(reader.in.varlong()));
          reader.skipTail();
          return true;
        });
    return min[0];
  }

  /** Verifies the checksum and passes the reader at each record. The visitor must consume it. */
  static void visitWhile(
      RecordBatch batch, int uncompressedBytesMax, Predicate<RecordReader> visitor) {
    if (batch.magic() != BatchLayout.CURRENT_MAGIC) {
      throw new InvalidBatchException("batch.magic", "expected 2, was " + batch.magic());
    }
    if (!batch.crcMatches()) {
      throw new InvalidBatchException(
          "batch.crc", "the checksum does not match the batch contents");
    }
    int count = checkedCount(batch, uncompressedBytesMax);
    try (RecordInput in = RecordInput.open(batch, uncompressedBytesMax)) {
      RecordReader reader = new RecordReader(batch, in);
      for (int i = 0; i < count; i++) {
        reader.begin();
        if (!visitor.test(reader)) {
          return;
        }
      }
      in.expectEnd();
    }
  }

  /**
   * Checks every record without keeping anything of it. Offset deltas must rise to the batch's
   * last, and the greatest timestamp must be the one in the header.
   *
   * @param expanded gets the uncompressed size, once all records are read
   * @return the size of the first record above the limit, {@link #MISSING_KEY} if a record lacks a
   *     required key, or else -1
   */
  static long walk(
      RecordBatch batch,
      int recordBytesMax,
      int uncompressedBytesMax,
      BatchValidator.Rules rules,
      LongConsumer expanded) {
    int count = checkedCount(batch, uncompressedBytesMax);
    long maxTimestamp = Long.MIN_VALUE;
    try (RecordInput in = RecordInput.open(batch, uncompressedBytesMax)) {
      RecordReader reader = new RecordReader(batch, in);
      for (int i = 0; i < count; i++) {
        int length = reader.begin();
        if (length > recordBytesMax) {
          return length;
        }
        maxTimestamp = Math.max(maxTimestamp, reader.skip(count - 1 - i));
        if (reader.skippedNullKey && rules.requiresKeys()) {
          return MISSING_KEY;
        }
      }
      in.expectEnd();
      expanded.accept(in.consumedBytes());
    }
    // If all records are from before 1970, Kafka writes -1 and its clients write the largest.
    if (Math.max(maxTimestamp, BatchLayout.NONE)
        != Math.max(batch.maxTimestamp(), BatchLayout.NONE)) {
      if (rules.correctMaxTimestamp()) {
        batch.overwriteMaxTimestamp(maxTimestamp);
        return -1;
      }
      throw new InvalidBatchException(
          "batch.maxTimestamp",
          "expected the largest record timestamp, "
              + maxTimestamp
              + ", was "
              + batch.maxTimestamp());
    }
    return -1;
  }

  private static int checkedCount(RecordBatch batch, int uncompressedBytesMax) {
    int count = batch.recordCount();
    if (count < 0 || (long) count * RECORD_BYTES_MIN > uncompressedBytesMax) {
      throw new InvalidBatchException(
          "batch.recordCount",
          "expected 0 to " + uncompressedBytesMax / RECORD_BYTES_MIN + ", was " + count);
    }
    return count;
  }

  private int begin() {
    int length = in.varint();
    if (length < RECORD_BYTES_MIN - 1) {
      throw new InvalidBatchException("record.length", "expected 6 or more, was " + length);
    }
    in.requireRemaining(length, "record.length");
    end = in.consumedBytes() + length;
    return length;
  }

  /** Reads a record up to the bytes of its value. */
  Head head() {
    byte attributes = in.read();
    long timestampDelta = in.varlong();
    return head(attributes, timestampDelta, offset());
  }

  /** Decodes or skips a record. Returns false if the visitor does, or no later record is wanted. */
  boolean visitIfWanted(LongUnaryOperator nextWanted, Predicate<LogRecord> visitor) {
    byte attributes = in.read();
    long timestampDelta = in.varlong();
    long offset = offset();
    if (offset > wantedOffset) {
      wantedOffset = nextWanted.applyAsLong(offset);
    }
    if (offset == wantedOffset) {
      return visitor.test(read(head(attributes, timestampDelta, offset)));
    }
    skipTail();
    return wantedOffset <= batch.lastOffset();
  }

  private long offset() {
    int delta = in.varint();
    if (delta <= lastDelta || delta > batch.lastOffsetDelta()) {
      throw new InvalidBatchException(
          "record.offsetDelta",
          "expected " + (lastDelta + 1L) + " to " + batch.lastOffsetDelta() + ", was " + delta);
    }
    lastDelta = delta;
    return batch.baseOffset() + delta;
  }

  private Head head(byte attributes, long timestampDelta, long offset) {
    byte[] key = bytes("record.key");
    int valueLength = in.varint();
    if (valueLength != -1) {
      checkedLength(valueLength, "record.value");
    }
    return new Head(attributes, timestampDelta, offset, key, valueLength);
  }

  /** After {@link #head}: the value's bytes and the headers, as they are encoded. */
  byte[] tail() {
    return in.bytes(tailBytes());
  }

  void skipTail() {
    in.skip(tailBytes());
  }

  private int tailBytes() {
    return checkedLength((int) (end - in.consumedBytes()), "record.length");
  }

  private LogRecord read(Head head) {
    byte[] value = head.isTombstone() ? null : in.bytes(head.valueLength);
    int headerCount = headerCount();
    List<Header> headers = headerCount == 0 ? List.of() : new ArrayList<>(headerCount);
    for (int i = 0; i < headerCount; i++) {
      byte[] name = bytes("record.headerName");
      if (name == null) {
        throw new InvalidBatchException("record.headerName", "expected a name, was null");
      }
      headers.add(
          new Header(new String(name, StandardCharsets.UTF_8), bytes("record.headerValue")));
    }
    expectRecordEnd();
    return new LogRecord(head.offset, timestamp(head.timestampDelta), head.key, value, headers);
  }

  /** Validates and skips a record, and returns its timestamp. */
  private long skip(int followingRecords) {
    in.read();
    long timestamp = timestamp(in.varlong());

    int delta = in.varint();
    int highest = batch.lastOffsetDelta() - followingRecords;
    int lowest = followingRecords == 0 ? highest : lastDelta + 1;
    if (delta < lowest || delta > highest) {
      throw new InvalidBatchException(
          "record.offsetDelta",
          "expected " + lowest + (lowest == highest ? "" : " to " + highest) + ", was " + delta);
    }
    lastDelta = delta;
    int keyLength = in.varint();
    skippedNullKey = keyLength == -1;
    in.skip(skippedNullKey ? 0 : checkedLength(keyLength, "record.key"));
    in.skip(length("record.value", true));
    int headerCount = headerCount();
    if (headerCount > HEADERS_MAX) {
      throw new InvalidBatchException(
          HEADER_COUNT_FIELD,
          "a record has " + headerCount + " headers; the limit is " + HEADERS_MAX);
    }
    for (int i = 0; i < headerCount; i++) {
      in.skip(length("record.headerName", false));
      in.skip(length("record.headerValue", true));
    }
    expectRecordEnd();
    return timestamp;
  }

  private long timestamp(long delta) {
    return hasAppendTime ? batch.maxTimestamp() : baseTimestamp + delta;
  }

  private byte @Nullable [] bytes(String field) {
    int length = in.varint();
    if (length == -1) {
      return null;
    }
    return in.bytes(checkedLength(length, field));
  }

  /** Reads a field's length. Returns 0 for a null field. */
  private int length(String field, boolean nullable) {
    int length = in.varint();
    return nullable && length == -1 ? 0 : checkedLength(length, field);
  }

  private int checkedLength(int length, String field) {
    long available = end - in.consumedBytes();
    if (length < 0 || length > available) {
      throw new InvalidBatchException(
          field, "expected 0 to " + available + " bytes, was " + length);
    }
    return length;
  }

  private int headerCount() {
    int count = in.varint();
    long bound = (end - in.consumedBytes()) / 2;
    if (count < 0 || count > bound) {
      throw new InvalidBatchException(
          "record.headers", "expected 0 to " + bound + ", was " + count);
    }
    return count;
  }

  private void expectRecordEnd() {
    if (in.consumedBytes() != end) {
      throw new InvalidBatchException(
          "record.length",
          "the size of the fields differs from the record length by "
              + (in.consumedBytes() - end)
              + " bytes");
    }
  }
}
