package dev.funes.replication.propose;

import dev.funes.raft.Submission;
import dev.funes.replication.command.Entry;
import java.util.concurrent.CompletableFuture;

/** Where entries go: one raft group. Entries submitted by one thread keep their order. */
@FunctionalInterface
interface Proposals {

  /** The bytes of batches in the entry must not change until the future is completed. */
  CompletableFuture<Submission> submit(Entry entry);
}
