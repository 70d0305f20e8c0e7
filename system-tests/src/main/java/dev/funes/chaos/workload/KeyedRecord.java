package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record of the keyed workloads. Its id is in a header, because a tombstone has no value. The
 * value follows from its id and size, so a reader can verify it.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyedRecord(long id, int key, byte @Nullable [] value) {
  private static final String ID = "id";

  static KeyedRecord of(long id, int key, int valueBytes) {
    return new KeyedRecord(id, key, valueOf(id, valueBytes));
  }

  static KeyedRecord of(LogRecord record) {
    byte[] id = record.headers().size() == 1 ? record.headers().getFirst().value() : null;
    return decode(id, record.key(), record.value());
  }

  static KeyedRecord of(ConsumerRecord<byte[], byte[]> record) {
    var id = record.headers().lastHeader(ID);
    return decode(id == null ? null : id.value(), record.key(), record.value());
  }

  /** An id or key that cannot be decoded becomes -1, which no record that was sent has. */
  private static KeyedRecord decode(
      byte @Nullable [] id, byte @Nullable [] key, byte @Nullable [] value) {
    return new KeyedRecord(
        id != null && id.length == Long.BYTES ? ByteBuffer.wrap(id).getLong() : -1,
        key != null && key.length == Integer.BYTES ? ByteBuffer.wrap(key).getInt() : -1,
        value);
  }

  private static byte[] valueOf(long id, int size) {
    byte[] value = new byte[size];
    new SplittableRandom(id ^ ((long) size << 40)).nextBytes(value);
    return value;
  }

  Seen seenAt(long offset) {
    boolean intact =
        value == null || (value.length > 0 && Arrays.equals(value, valueOf(id, value.length)));
    return new Seen(offset, id, key, value == null, intact);
  }

  ProducerRecord toNative(TopicPartition to) {
    return new ProducerRecord(
        to.topic(),
        to.partition(),
        keyBytes(),
        value,
        List.of(new Header(ID, idBytes())),
        ProducerRecord.NOW);
  }

  org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]> toKafka(TopicPartition to) {
    var record =
        new org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]>(
            to.topic(), to.partition(), keyBytes(), value);
    record.headers().add(ID, idBytes());
    return record;
  }

  private byte[] idBytes() {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  private byte[] keyBytes() {
    return ByteBuffer.allocate(Integer.BYTES).putInt(key).array();
  }
}
