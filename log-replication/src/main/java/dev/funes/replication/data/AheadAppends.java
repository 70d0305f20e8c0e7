package dev.funes.replication.data;

import dev.funes.cluster.PartitionId;
import dev.funes.log.LogSettings;
import dev.funes.log.PartitionLog;
import dev.funes.log.RemoteSegment;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.Row;
import dev.funes.time.Moment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets retention pass a segment whose time is in the future, because a wrong clock has stamped it.
 * Runs on the leader's maintenance thread.
 *
 * <p>The leader stores a <b>sighting</b>: the records before an offset existed at a certain time.
 * They expire when that is longer ago than the retention. The segment keeps its time, which may
 * turn out to be the right one.
 *
 * <p>A sighting is a row with the key {@code [topicId:i64][partition:i32]} and the value {@code
 * [offset:i64][millis:i64]}.
 */
final class AheadAppends {
  /** Far above the owners of the broker's tables. */
  static final long OWNER = RowCommand.permanentOwner(1_000_000);

  private static final int CHANGES_MAX = 1_000;
  private static final long PRUNE_MILLIS = 10 * 60_000;

  /** The records before the offset expire at the time. */
  record Expiry(long offset, long millis) {
    static final Expiry NEVER = new Expiry(0, Long.MAX_VALUE);

    long startAt(long nowMillis) {
      return nowMillis > millis ? offset : 0;
    }
  }

  private final Supplier<OwnedRows> rows;
  private final Function<PartitionId, @Nullable PartitionLog> logs;
  private final List<Row> sightings = new ArrayList<>();
  private long prunedMillis;

  AheadAppends(Supplier<OwnedRows> rows, Function<PartitionId, @Nullable PartitionLog> logs) {
    this.rows = rows;
    this.logs = logs;
  }

  /** Returns null while the partition waits for a sighting, which {@link #changes} then has. */
  @Nullable Expiry expiry(PartitionId id, PartitionLog log, Moment now) {
    if (!isBlocked(log, now)) {
      return Expiry.NEVER;
    }
    byte[] stored = rows.get().get(OWNER, key(id));
    if (stored != null) {
      ByteBuffer in = ByteBuffer.wrap(stored);
      long offset = in.getLong();
      long millis = in.getLong();
      if (offset > log.logStartOffset() && !now.isAhead(millis)) {
        return new Expiry(
            offset, millis + Math.min(log.settings().retentionMillis(), Long.MAX_VALUE - millis));
      }
    }
    if (sightings.size() < CHANGES_MAX) {
      long end = log.endOffset();
      long millis = now.millis();
      sightings.add(
          new Row(
              key(id), ByteBuffer.allocate(2 * Long.BYTES).putLong(end).putLong(millis).array()));
    }
    return null;
  }

  /** Returns the command that stores new sightings and deletes obsolete ones; null without any. */
  @Nullable Command changes(Moment now) {
    List<byte[]> obsolete = new ArrayList<>();
    if (now.steadyMillis() - prunedMillis >= PRUNE_MILLIS) {
      prunedMillis = now.steadyMillis();
      rows.get()
          .scan(
              OWNER,
              new byte[0],
              (key, _) -> {
                ByteBuffer in = ByteBuffer.wrap(key);
                PartitionLog log = logs.apply(new PartitionId(in.getLong(), in.getInt()));
                if (log == null || !isBlocked(log, now)) {
                  obsolete.add(key);
                }
                return obsolete.size() < CHANGES_MAX;
              });
    }
    if (sightings.isEmpty() && obsolete.isEmpty()) {
      return null;
    }
    Command command = new ChangeRows(OWNER, rows.get().version(OWNER), sightings, obsolete);
    sightings.clear();
    return command;
  }

  /** Whether retention by time has stopped at a segment with a time in the future. */
  private static boolean isBlocked(PartitionLog log, Moment now) {
    long start = log.logStartOffset();
    if (log.settings().retentionMillis() == LogSettings.UNLIMITED || start >= log.endOffset()) {
      return false;
    }
    RemoteSegment remote = log.tier().isEmpty() ? null : log.tier().segments().getFirst();
    if (remote != null && remote.nextOffset() > start) {
      return now.isAhead(remote.lastAppendMillis());
    }
    SegmentInfo local = log.segments().endingAfter(start);
    return local != null && now.isAhead(local.lastAppendMillis());
  }

  private static byte[] key(PartitionId id) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
        .putLong(id.topicId())
        .putInt(id.partition())
        .array();
  }
}
