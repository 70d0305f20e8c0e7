package dev.funes.broker.log;

import dev.funes.replication.command.Outcome;
import java.util.concurrent.CompletableFuture;

/** A command that has its place in the queue of a Raft group. */
record ProposedCommand(CompletableFuture<Outcome> outcome) {}
