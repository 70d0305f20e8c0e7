package dev.funes.replication.compaction;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.CompactionCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.transaction.AbortedTransaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What a pass needs from its partition's Raft group and from the node. Any method may throw {@link
 * PassStopped}.
 */
interface PassHost {
  PartitionId partition();

  PartitionLog log();

  /** The aborted transactions that overlap the offsets [from, to). */
  List<AbortedTransaction> aborted(long from, long to);

  /** Counts bytes that the pass has read, and waits for the pace. */
  void read(int bytes);

  /** Stops the pass unless every replica has room for a rewrite of this size. */
  void requireRoom(long bytes);

  /** Waits for the pace if the command is a piece, and proposes it. */
  CompletableFuture<Outcome> propose(CompactionCommand command);

  /** Reports a corrupt batch, so that it gets repaired. */
  void corrupt(long offset);
}
