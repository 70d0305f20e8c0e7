package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.OffsetTarget;
import dev.funes.group.StoredGroup;
import dev.funes.group.UnknownLayoutException;
import dev.funes.replication.command.GroupCommand.CloseGroupSlot;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.CopyOffsets;
import dev.funes.replication.command.GroupCommand.DeleteBookmark;
import dev.funes.replication.command.GroupCommand.DeleteGroup;
import dev.funes.replication.command.GroupCommand.DeleteOffsets;
import dev.funes.replication.command.GroupCommand.DeleteUnreadOffsets;
import dev.funes.replication.command.GroupCommand.ExpireGroup;
import dev.funes.replication.command.GroupCommand.ExpireGroupSlots;
import dev.funes.replication.command.GroupCommand.LegacyDeleteOffsets;
import dev.funes.replication.command.GroupCommand.MigrateGroup;
import dev.funes.replication.command.GroupCommand.PutBookmark;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.GroupCommand.StoreOffsets;
import dev.funes.replication.command.GroupCommand.TrimHistory;
import dev.funes.replication.command.GroupCommand.UpdateClassicGroup;
import dev.funes.replication.command.GroupCommand.UpdateGroup;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.OffsetCause;
import dev.funes.transaction.TransactionEnd;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bodies of the commands of consumer groups: all begin with the group's name. */
final class GroupCommandCodec {

  private static final byte STORE_OFFSETS = 5;
  private static final byte LEGACY_DELETE_OFFSETS = 6;
  private static final byte COMMIT_OFFSETS = 9;
  private static final byte DELETE_OFFSETS = 10;
  private static final byte UPDATE_GROUP = 11;
  private static final byte DELETE_GROUP = 12;
  private static final byte EXPIRE_GROUP = 13;
  private static final byte TRIM_HISTORY = 14;
  private static final byte PUT_BOOKMARK = 15;
  private static final byte DELETE_BOOKMARK = 16;
  private static final byte UPDATE_CLASSIC_GROUP = 24;
  private static final byte COMMIT_AS_INSTANCE = 25;
  private static final byte STAGE_OFFSETS = 26;
  private static final byte CLOSE_GROUP_SLOT = 27;
  private static final byte EXPIRE_GROUP_SLOTS = 28;
  private static final byte STAGE_ANY_PARTITION = 29;
  private static final byte COMMIT_ANY_PARTITION = 73;
  private static final byte DELETE_UNREAD_OFFSETS = 74;
  private static final byte COPY_OFFSETS = 75;
  private static final byte MIGRATE_GROUP = 79;

  /** A producer id, an epoch, a transaction's number and a flag. */
  private static final int SLOT_BYTES = 2 * Long.BYTES + Short.BYTES + 1;

  private static final int OFFSET_BYTES_MIN =
      WireFormat.PARTITION_BYTES + Long.BYTES + Integer.BYTES + Short.BYTES;
  private static final int UPDATE_BYTES = 1 + Long.BYTES + Integer.BYTES;
  private static final int TARGET_BYTES = WireFormat.PARTITION_BYTES + Long.BYTES;
  private static final byte NO_OFFSETS = 0;
  private static final long DELETED_OFFSET = -1;

  private GroupCommandCodec() {}

  static int sizeBytes(GroupCommand command) {
    return WireFormat.stringBytes(command.group())
        + switch (command) {
          case StageOffsets stage ->
              commitBytes(stage.commit())
                  + WireFormat.stringBytes(stage.commit().instanceId())
                  + SLOT_BYTES;
          case CloseGroupSlot _ -> WireFormat.TRANSACTION_END_BYTES;
          case CommitOffsets commit ->
              commitBytes(commit)
                  + (commit.instanceId().isEmpty() && !commit.anyPartition()
                      ? 0
                      : WireFormat.stringBytes(commit.instanceId()));
          case DeleteOffsets(_, List<PartitionId> partitions) -> partitionsBytes(partitions);
          case DeleteUnreadOffsets delete -> Long.BYTES + partitionsBytes(delete.partitions());
          case UpdateGroup update ->
              Long.BYTES
                  + Integer.BYTES
                  + update.next().encode().length
                  + updateBytes(update.offsets());
          case UpdateClassicGroup update -> Integer.BYTES + update.next().encode().length;
          case MigrateGroup migrate -> Integer.BYTES + migrate.next().encode().length;
          case DeleteGroup _, ExpireGroupSlots _ -> Long.BYTES;
          case ExpireGroup _, TrimHistory _ -> 2 * Long.BYTES;
          case PutBookmark put -> WireFormat.stringBytes(put.name()) + 1 + Integer.BYTES;
          case DeleteBookmark(_, String name) -> WireFormat.stringBytes(name);
          case StoreOffsets(_, List<GroupOffset> offsets) -> offsetsBytes(offsets);
          case CopyOffsets(_, List<GroupOffset> offsets) -> offsetsBytes(offsets);
          case LegacyDeleteOffsets(_, List<PartitionId> partitions) -> partitionsBytes(partitions);
        };
  }

  private static int commitBytes(CommitOffsets commit) {
    return WireFormat.stringBytes(commit.memberId()) + Long.BYTES + offsetsBytes(commit.offsets());
  }

  private static int offsetsBytes(List<GroupOffset> offsets) {
    int bytes = Integer.BYTES;
    for (GroupOffset each : offsets) {
      bytes +=
          WireFormat.PARTITION_BYTES
              + Long.BYTES
              + Integer.BYTES
              + WireFormat.stringBytes(each.offset().metadata());
    }
    return bytes;
  }

  private static int partitionsBytes(List<PartitionId> partitions) {
    return Integer.BYTES + partitions.size() * WireFormat.PARTITION_BYTES;
  }

  private static int updateBytes(@Nullable OffsetUpdate update) {
    return update == null ? 1 : UPDATE_BYTES + update.targets().size() * TARGET_BYTES;
  }

  /** Returns the type. */
  static byte encode(GroupCommand command, ByteBuffer out) {
    WireFormat.putString(out, command.group());
    return switch (command) {
      case StageOffsets stage -> {
        putCommit(out, stage.commit());
        WireFormat.putString(out, stage.commit().instanceId());
        out.putLong(stage.producerId()).putShort(stage.epoch()).putLong(stage.number());
        out.put((byte) (stage.checksOwners() ? 1 : 0));
        yield stage.commit().anyPartition() ? STAGE_ANY_PARTITION : STAGE_OFFSETS;
      }
      case CloseGroupSlot(_, TransactionEnd end) -> {
        WireFormat.putTransactionEnd(out, end);
        yield CLOSE_GROUP_SLOT;
      }
      case ExpireGroupSlots(_, long beforeMillis) -> {
        out.putLong(beforeMillis);
        yield EXPIRE_GROUP_SLOTS;
      }
      case CommitOffsets commit -> {
        putCommit(out, commit);
        if (commit.instanceId().isEmpty() && !commit.anyPartition()) {
          yield COMMIT_OFFSETS;
        }
        WireFormat.putString(out, commit.instanceId());
        yield commit.anyPartition() ? COMMIT_ANY_PARTITION : COMMIT_AS_INSTANCE;
      }
      case DeleteOffsets(_, List<PartitionId> partitions) -> {
        putPartitions(out, partitions);
        yield DELETE_OFFSETS;
      }
      case DeleteUnreadOffsets(_, long expectedVersion, List<PartitionId> partitions) -> {
        putPartitions(out.putLong(expectedVersion), partitions);
        yield DELETE_UNREAD_OFFSETS;
      }
      case UpdateGroup update -> {
        putRecord(out.putLong(update.expectedVersion()), update.next());
        putUpdate(out, update.offsets());
        yield UPDATE_GROUP;
      }
      case UpdateClassicGroup update -> {
        putRecord(out, update.next());
        yield UPDATE_CLASSIC_GROUP;
      }
      case MigrateGroup migrate -> {
        putRecord(out, migrate.next());
        yield MIGRATE_GROUP;
      }
      case DeleteGroup(_, long expectedVersion) -> {
        out.putLong(expectedVersion);
        yield DELETE_GROUP;
      }
      case ExpireGroup(_, long expectedVersion, long beforeMillis) -> {
        out.putLong(expectedVersion).putLong(beforeMillis);
        yield EXPIRE_GROUP;
      }
      case TrimHistory(_, long beforeId, long resetsBeforeId) -> {
        out.putLong(beforeId).putLong(resetsBeforeId);
        yield TRIM_HISTORY;
      }
      case PutBookmark put -> {
        WireFormat.putString(out, put.name());
        out.put((byte) (put.replace() ? 1 : 0)).putInt(put.bookmarksMax());
        yield PUT_BOOKMARK;
      }
      case DeleteBookmark(_, String name) -> {
        WireFormat.putString(out, name);
        yield DELETE_BOOKMARK;
      }
      case StoreOffsets(_, List<GroupOffset> offsets) -> {
        putOffsets(out, offsets);
        yield STORE_OFFSETS;
      }
      case CopyOffsets(_, List<GroupOffset> offsets) -> {
        putOffsets(out, offsets);
        yield COPY_OFFSETS;
      }
      case LegacyDeleteOffsets(_, List<PartitionId> partitions) -> {
        putPartitions(out, partitions);
        yield LEGACY_DELETE_OFFSETS;
      }
    };
  }

  private static void putRecord(ByteBuffer out, StoredGroup record) {
    byte[] bytes = record.encode();
    out.putInt(bytes.length).put(bytes);
  }

  private static void putCommit(ByteBuffer out, CommitOffsets commit) {
    WireFormat.putString(out, commit.memberId());
    out.putLong(commit.generation());
    putOffsets(out, commit.offsets());
  }

  private static void putOffsets(ByteBuffer out, List<GroupOffset> offsets) {
    out.putInt(offsets.size());
    for (GroupOffset each : offsets) {
      out.putLong(each.topicId()).putInt(each.partition());
      out.putLong(each.offset().offset()).putInt(each.offset().leaderEpoch());
      WireFormat.putString(out, each.offset().metadata());
    }
  }

  private static void putPartitions(ByteBuffer out, List<PartitionId> partitions) {
    out.putInt(partitions.size());
    partitions.forEach(partition -> WireFormat.putPartition(out, partition));
  }

  private static void putUpdate(ByteBuffer out, @Nullable OffsetUpdate update) {
    if (update == null) {
      out.put(NO_OFFSETS);
      return;
    }
    out.put(update.cause().number()).putLong(update.undoneId()).putInt(update.targets().size());
    for (OffsetTarget target : update.targets()) {
      Long offset = target.offset();
      out.putLong(target.topicId())
          .putInt(target.partition())
          .putLong(offset == null ? DELETED_OFFSET : offset);
    }
  }

  /**
   * Decodes the body of a command of this type.
   *
   * @throws MalformedEntryException if it is truncated or a value is out of range
   * @throws UnknownCommandException if a newer version wrote it
   */
  static GroupCommand decode(byte type, ByteBuffer in) {
    return switch (type) {
      case COMMIT_OFFSETS ->
          new CommitOffsets(
              WireFormat.readString(in),
              WireFormat.readString(in),
              WireFormat.readLong(in),
              readOffsets(in));
      case COMMIT_AS_INSTANCE -> readCommitAsInstance(in, false);
      case COMMIT_ANY_PARTITION -> readCommitAsInstance(in, true);
      case DELETE_UNREAD_OFFSETS ->
          new DeleteUnreadOffsets(
              WireFormat.readString(in), WireFormat.readLong(in), readPartitions(in));
      case STAGE_OFFSETS, STAGE_ANY_PARTITION ->
          new StageOffsets(
              readCommitAsInstance(in, type == STAGE_ANY_PARTITION),
              WireFormat.readLong(in),
              WireFormat.readShort(in),
              WireFormat.readLong(in),
              WireFormat.readFlag(in));
      case CLOSE_GROUP_SLOT ->
          new CloseGroupSlot(WireFormat.readString(in), WireFormat.readTransactionEnd(in));
      case EXPIRE_GROUP_SLOTS ->
          new ExpireGroupSlots(WireFormat.readString(in), WireFormat.readLong(in));
      case UPDATE_CLASSIC_GROUP ->
          new UpdateClassicGroup(WireFormat.readString(in), readRecord(in, ClassicRecord.class));
      case MIGRATE_GROUP ->
          new MigrateGroup(WireFormat.readString(in), readRecord(in, StoredGroup.class));
      case DELETE_OFFSETS -> new DeleteOffsets(WireFormat.readString(in), readPartitions(in));
      case UPDATE_GROUP -> readUpdateGroup(in);
      case DELETE_GROUP -> new DeleteGroup(WireFormat.readString(in), WireFormat.readLong(in));
      case EXPIRE_GROUP ->
          new ExpireGroup(
              WireFormat.readString(in), WireFormat.readLong(in), WireFormat.readLong(in));
      case TRIM_HISTORY ->
          new TrimHistory(
              WireFormat.readString(in), WireFormat.readLong(in), WireFormat.readLong(in));
      case PUT_BOOKMARK ->
          new PutBookmark(
              WireFormat.readString(in),
              WireFormat.readString(in),
              WireFormat.readFlag(in),
              WireFormat.readInt(in));
      case DELETE_BOOKMARK ->
          new DeleteBookmark(WireFormat.readString(in), WireFormat.readString(in));
      case COPY_OFFSETS -> new CopyOffsets(WireFormat.readString(in), readOffsets(in));
      case STORE_OFFSETS -> new StoreOffsets(WireFormat.readString(in), readOffsets(in));
      case LEGACY_DELETE_OFFSETS ->
          new LegacyDeleteOffsets(WireFormat.readString(in), readPartitions(in));
      default ->
          throw new UnknownCommandException("command type", type, "1 to " + EXPIRE_GROUP_SLOTS);
    };
  }

  private static CommitOffsets readCommitAsInstance(ByteBuffer in, boolean anyPartition) {
    return new CommitOffsets(
        WireFormat.readString(in),
        WireFormat.readString(in),
        WireFormat.readLong(in),
        readOffsets(in),
        WireFormat.readString(in),
        anyPartition);
  }

  private static List<GroupOffset> readOffsets(ByteBuffer in) {
    int count = WireFormat.readCount(in, OFFSET_BYTES_MIN);
    List<GroupOffset> offsets = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      PartitionId partition = WireFormat.readPartition(in);
      long offset = WireFormat.readLong(in);
      int leaderEpoch = WireFormat.readInt(in);
      String metadata = WireFormat.readString(in);
      offsets.add(
          new GroupOffset(
              partition.topicId(),
              partition.partition(),
              new CommittedOffset(offset, leaderEpoch, metadata, 0)));
    }
    return offsets;
  }

  private static List<PartitionId> readPartitions(ByteBuffer in) {
    int count = WireFormat.readCount(in, WireFormat.PARTITION_BYTES);
    List<PartitionId> partitions = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      partitions.add(WireFormat.readPartition(in));
    }
    return partitions;
  }

  private static UpdateGroup readUpdateGroup(ByteBuffer in) {
    String group = WireFormat.readString(in);
    long expectedVersion = WireFormat.readLong(in);
    GroupRecord next = readRecord(in, GroupRecord.class);
    try {
      return new UpdateGroup(group, expectedVersion, next, readUpdate(in));
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }

  private static <T extends StoredGroup> T readRecord(ByteBuffer in, Class<T> kind) {
    byte[] bytes = new byte[WireFormat.readCount(in, 1)];
    in.get(bytes);
    try {
      StoredGroup record = StoredGroup.decode(bytes);
      if (!kind.isInstance(record)) {
        throw new MalformedEntryException("expected a " + kind.getSimpleName());
      }
      return kind.cast(record);
    } catch (UnknownLayoutException e) {
      throw new UnknownCommandException(e);
    } catch (IllegalArgumentException e) {
      throw new MalformedEntryException(String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable OffsetUpdate readUpdate(ByteBuffer in) {
    byte cause = WireFormat.readByte(in);
    if (cause == NO_OFFSETS) {
      return null;
    }
    long undoneId = WireFormat.readLong(in);
    int count = WireFormat.readCount(in, TARGET_BYTES);
    List<OffsetTarget> targets = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      PartitionId partition = WireFormat.readPartition(in);
      long offset = WireFormat.readLong(in);
      if (offset < DELETED_OFFSET) {
        throw new MalformedEntryException("offset " + offset);
      }
      targets.add(
          new OffsetTarget(
              partition.topicId(),
              partition.partition(),
              offset == DELETED_OFFSET ? null : offset));
    }
    return new OffsetUpdate(OffsetCause.of(cause), undoneId, targets);
  }
}
