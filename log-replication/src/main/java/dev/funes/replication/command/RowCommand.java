package dev.funes.replication.command;

import java.util.List;

/**
 * Changes the opaque rows of an owner if it still has the expected version. Otherwise the outcome
 * is {@link Outcome.VersionConflict}.
 *
 * <p>An owner is the id of a queue's {@link dev.funes.cluster.CatalogEntry}. After that entry is
 * deleted, the leader deletes the rows. A {@link #permanentOwner} has no such entry.
 *
 * <p>The version is the Raft index of the owner's last change, so it grows and never repeats. For
 * that reason a second command for an owner in the same entry always conflicts.
 */
public sealed interface RowCommand extends Command {
  int KEY_BYTES_MAX = 0xffff;

  /** Returns an owner whose rows never expire, for a positive number. */
  static long permanentOwner(int number) {
    return -number;
  }

  static boolean isPermanent(long owner) {
    return owner < 0;
  }

  long owner();

  long expectedVersion();

  /** A row. The arrays must not change. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Row(byte[] key, byte[] value) {}

  /**
   * Deletes rows and then writes rows, atomically. The outcome is {@link Outcome.RowsChanged}. The
   * owner keeps its version when its last row is deleted.
   *
   * <p>A Raft group has 256 KiB of these commands in flight, or a single larger one. Others wait.
   */
  record ChangeRows(long owner, long expectedVersion, List<Row> puts, List<byte[]> deletes)
      implements RowCommand {
    public ChangeRows {
      puts = List.copyOf(puts);
      deletes = List.copyOf(deletes);
      puts.forEach(row -> requireKey(row.key()));
      deletes.forEach(ChangeRows::requireKey);
    }

    private static void requireKey(byte[] key) {
      if (key.length > KEY_BYTES_MAX) {
        throw new IllegalArgumentException(
            "a row key must have at most " + KEY_BYTES_MAX + " bytes, has " + key.length);
      }
    }
  }

  /** Deletes the version of an owner that has no rows left. The outcome is {@link Outcome.Done}. */
  record DropOwner(long owner, long expectedVersion) implements RowCommand {}
}
