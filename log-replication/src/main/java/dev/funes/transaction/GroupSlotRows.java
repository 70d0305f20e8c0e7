package dev.funes.transaction;

import static dev.funes.state.StateTable.GROUP_SLOTS;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cluster.PartitionId;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.RowChanges;
import dev.funes.state.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the slots of consumer groups and their staged offsets. A text has a 16-bit length, and
 * every value starts with a layout byte.
 *
 * <pre>
 * 's' group, producer id                        epoch, number, open, offset count, time
 * 'o' group, producer id, topic id, partition   offset, leader epoch, metadata, member, generation
 * </pre>
 */
public final class GroupSlotRows {
  private static final byte SLOT = 's';
  private static final byte OFFSET = 'o';
  private static final int SLOT_BYTES = Byte.BYTES + Short.BYTES + Integer.BYTES + 2 * Long.BYTES;

  private GroupSlotRows() {}

  /** Receives the slots of a scan. */
  @FunctionalInterface
  public interface Visitor {
    void visit(String group, long producerId, GroupSlot slot);
  }

  /** Visits the slots of all groups. */
  public static void forEachSlot(RowReader rows, Visitor visitor) {
    forEachSlot(rows, new byte[] {SLOT}, visitor);
  }

  public static void forEachSlot(RowReader rows, String group, Visitor visitor) {
    forEachSlot(rows, key(SLOT, group, 0).array(), visitor);
  }

  private static void forEachSlot(RowReader rows, byte[] prefix, Visitor visitor) {
    rows.scan(
        GROUP_SLOTS,
        prefix,
        (key, value) -> {
          ByteBuffer in = ByteBuffer.wrap(key).position(1);
          visitor.visit(text(in), in.getLong(), decodeSlot(value));
          return true;
        });
  }

  public static @Nullable GroupSlot slot(RowChanges rows, String group, long producerId) {
    byte[] value = rows.get(GROUP_SLOTS, producerKey(SLOT, group, producerId));
    return value == null ? null : decodeSlot(value);
  }

  public static void putSlot(RowChanges rows, String group, long producerId, GroupSlot slot) {
    byte[] value =
        RowLayout.writer(SLOT_BYTES)
            .putShort(slot.epoch())
            .putLong(slot.number())
            .put((byte) (slot.open() ? 1 : 0))
            .putInt(slot.offsetCount())
            .putLong(slot.timeMillis())
            .array();
    rows.put(GROUP_SLOTS, producerKey(SLOT, group, producerId), value);
  }

  public static void deleteSlot(RowChanges rows, String group, long producerId) {
    rows.delete(GROUP_SLOTS, producerKey(SLOT, group, producerId));
  }

  /** The offsets that all open transactions have staged in a group. */
  public static List<StagedOffset> staged(RowReader rows, String group) {
    return staged(rows, key(OFFSET, group, 0).array());
  }

  public static List<StagedOffset> staged(RowReader rows, String group, long producerId) {
    return staged(rows, producerKey(OFFSET, group, producerId));
  }

  private static List<StagedOffset> staged(RowReader rows, byte[] prefix) {
    List<StagedOffset> found = new ArrayList<>();
    rows.scan(GROUP_SLOTS, prefix, (key, value) -> found.add(decodeOffset(key, value)));
    return found;
  }

  public static boolean isStaged(
      RowChanges rows, String group, long producerId, PartitionId partition) {
    return rows.get(GROUP_SLOTS, offsetKey(group, producerId, partition)) != null;
  }

  public static void stage(RowChanges rows, String group, StagedOffset staged) {
    CommittedOffset offset = staged.offset().offset();
    byte[] metadata = offset.metadata().getBytes(UTF_8);
    byte[] member = staged.memberId().getBytes(UTF_8);
    int fixedBytes = 2 * Long.BYTES + Integer.BYTES + 2 * Short.BYTES;
    byte[] value =
        RowLayout.writer(fixedBytes + metadata.length + member.length)
            .putLong(offset.offset())
            .putInt(offset.leaderEpoch())
            .putShort((short) metadata.length)
            .put(metadata)
            .putShort((short) member.length)
            .put(member)
            .putLong(staged.generation())
            .array();
    rows.put(GROUP_SLOTS, offsetKey(group, staged.producerId(), staged.partition()), value);
  }

  public static void unstage(
      RowChanges rows, String group, long producerId, PartitionId partition) {
    rows.delete(GROUP_SLOTS, offsetKey(group, producerId, partition));
  }

  private static GroupSlot decodeSlot(byte[] value) {
    ByteBuffer in = RowLayout.reader(value);
    return new GroupSlot(in.getShort(), in.getLong(), in.get() == 1, in.getInt(), in.getLong());
  }

  private static StagedOffset decodeOffset(byte[] key, byte[] value) {
    ByteBuffer ids = ByteBuffer.wrap(key).position(key.length - 2 * Long.BYTES - Integer.BYTES);
    long producerId = ids.getLong();
    ByteBuffer in = RowLayout.reader(value);
    CommittedOffset offset = new CommittedOffset(in.getLong(), in.getInt(), text(in), 0);
    return new StagedOffset(
        producerId, new GroupOffset(ids.getLong(), ids.getInt(), offset), text(in), in.getLong());
  }

  private static byte[] producerKey(byte kind, String group, long producerId) {
    return key(kind, group, Long.BYTES).putLong(producerId).array();
  }

  private static byte[] offsetKey(String group, long producerId, PartitionId partition) {
    return key(OFFSET, group, 2 * Long.BYTES + Integer.BYTES)
        .putLong(producerId)
        .putLong(partition.topicId())
        .putInt(partition.partition())
        .array();
  }

  private static ByteBuffer key(byte kind, String group, int moreBytes) {
    byte[] name = group.getBytes(UTF_8);
    return ByteBuffer.allocate(1 + Short.BYTES + name.length + moreBytes)
        .put(kind)
        .putShort((short) name.length)
        .put(name);
  }

  private static String text(ByteBuffer in) {
    byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
    in.get(text);
    return new String(text, UTF_8);
  }
}
