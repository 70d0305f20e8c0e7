package dev.funes.replication.propose;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A reader of partitions that stores rows about new records in the Raft entry that appends them
 * (ADR 94). The thread that builds the entries calls it, so its methods must be short.
 */
public interface EntryParticipant {
  /**
   * The rows to add to an entry. They are proposed only once.
   *
   * @param outcome receives the outcome of their command
   */
  record Contribution(RowCommand.ChangeRows rows, CompletableFuture<Outcome> outcome) {}

  /** True if {@link #join} is likely to add rows now. Any thread may call it, under any lock. */
  boolean awaitsRecords();

  /**
   * Offers batches that are not committed yet. Nothing about them may leave the node unless the
   * outcome of the contribution is {@link Outcome.RowsChanged}.
   *
   * @param batches consecutive batches with their predicted offsets, by partition
   * @return null to take no part in this entry
   */
  @Nullable Contribution join(Map<PartitionId, ByteBuffer> batches);

  /** Ends a {@link EntryBatcher#reserve reservation}, after any offer that it has led to. */
  void reservationEnded();
}
