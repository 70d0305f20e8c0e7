package dev.funes.replication.propose;

import dev.funes.raft.SubmissionOutcome;
import dev.funes.replication.command.DataEntry;
import java.util.concurrent.CompletableFuture;

/** Submits entries to one Raft group. Entries submitted by one thread keep their order. */
@FunctionalInterface
interface ProposalSink {

  /** The bytes of batches in the entry must not change until the future is completed. */
  CompletableFuture<SubmissionOutcome> submit(DataEntry entry);
}
