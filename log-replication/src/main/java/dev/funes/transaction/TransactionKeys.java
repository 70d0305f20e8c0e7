package dev.funes.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.PartitionId;
import java.nio.ByteBuffer;

/**
 * The keys of {@link dev.funes.state.StateTable#TRANSACTIONS}. Every value starts with a layout
 * byte.
 *
 * <pre>
 * 'c'                                            the number of ids, and the next serial number
 * 'r' id                                         the record of an id
 * 'a' id                                         a copy of it, while its transaction is active
 * 'p' id length (2) id 'p' topic id (8) partition (4)   a participant; the transaction's number
 * 'p' id length (2) id 'g' group                        likewise
 * 'p' id length (2) id 'q' queue id (8) topic id (8) partition (4)   likewise
 * </pre>
 */
final class TransactionKeys {
  static final byte COUNTERS = 'c';
  static final byte RECORD = 'r';
  static final byte ACTIVE = 'a';

  private static final byte PARTICIPANT = 'p';
  private static final byte PARTITION = 'p';
  private static final byte GROUP = 'g';
  private static final byte QUEUE = 'q';

  private TransactionKeys() {}

  static byte[] of(byte kind, String id) {
    byte[] text = id.getBytes(UTF_8);
    return ByteBuffer.allocate(1 + text.length).put(kind).put(text).array();
  }

  static String id(byte[] key) {
    return new String(key, 1, key.length - 1, UTF_8);
  }

  /** The prefix of the keys of an id's participants. */
  static byte[] participants(String id) {
    byte[] text = id.getBytes(UTF_8);
    return ByteBuffer.allocate(3 + text.length)
        .put(PARTICIPANT)
        .putShort((short) text.length)
        .put(text)
        .array();
  }

  static byte[] participant(String id, Participant participant) {
    byte[] prefix = participants(id);
    byte[] rest =
        switch (participant) {
          case Participant.Partition(PartitionId partition) ->
              ByteBuffer.allocate(1 + Long.BYTES + Integer.BYTES)
                  .put(PARTITION)
                  .putLong(partition.topicId())
                  .putInt(partition.partition())
                  .array();
          case Participant.QueuePartition(long queueId, PartitionId partition) ->
              ByteBuffer.allocate(1 + 2 * Long.BYTES + Integer.BYTES)
                  .put(QUEUE)
                  .putLong(queueId)
                  .putLong(partition.topicId())
                  .putInt(partition.partition())
                  .array();
          case Participant.Group(String name) -> of(GROUP, name);
        };
    return ByteBuffer.allocate(prefix.length + rest.length).put(prefix).put(rest).array();
  }

  static Participant participant(byte[] key, int prefixLength) {
    ByteBuffer in = ByteBuffer.wrap(key).position(prefixLength);
    return switch (in.get()) {
      case PARTITION -> new Participant.Partition(new PartitionId(in.getLong(), in.getInt()));
      case QUEUE ->
          new Participant.QueuePartition(in.getLong(), new PartitionId(in.getLong(), in.getInt()));
      default -> new Participant.Group(new String(key, in.position(), in.remaining(), UTF_8));
    };
  }
}
