package dev.funes.replication.compaction;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.transaction.AbortedTransaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Gives a pass access to its partition's Raft group and to the node. Any method may throw {@link
 * PassStopped}.
 */
interface PassHost {
  PartitionId partition();

  PartitionLog log();

  /** The aborted transactions that overlap the offsets [from, to). */
  List<AbortedTransaction> aborted(long from, long to);

  /** Counts bytes that the pass has read, and applies the rate limit. */
  void read(int bytes);

  /** Stops the pass unless every replica has disk space for a rewrite of this size. */
  void requireDiskSpace(long bytes);

  /** Proposes a command. Chunks of a rewrite are rate-limited. */
  CompletableFuture<Outcome> propose(CompactionCommand command);

  /** Reports a corrupt batch, so that it gets repaired. */
  void corrupt(long offset);
}
