package dev.funes.replication.propose;

import dev.funes.raft.SubmissionOutcome;
import dev.funes.raft.SubmissionOutcome.Committed;
import dev.funes.raft.SubmissionOutcome.NotLeader;
import dev.funes.raft.SubmissionOutcome.Rejected;
import dev.funes.raft.SubmissionOutcome.Unknown;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.MalformedEntryException;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Busy;
import dev.funes.replication.command.Outcome.UnknownOutcome;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Derives the outcome of each command from the result of its Raft entry. */
final class EntryOutcomes {
  private EntryOutcomes() {}

  /** Without a submission outcome, the failure says why it is unknown. */
  static List<? extends Outcome> of(
      List<Pending> entry, @Nullable SubmissionOutcome submission, @Nullable Throwable failure) {
    return switch (submission) {
      case null -> unknown(entry, failure);
      case Committed(ByteBuffer reply) -> replies(entry, reply);
      case NotLeader(var leader, boolean unknown) ->
          forAll(entry, new Outcome.NotLeader(leader, unknown));
      case Rejected _ -> forAll(entry, new Busy(EntryBatcher.BUSY_RETRY_MILLIS));
      case Unknown(String why) -> forAll(entry, new UnknownOutcome(why));
    };
  }

  private static List<? extends Outcome> replies(List<Pending> entry, ByteBuffer reply) {
    try {
      List<Outcome.Applied> outcomes = EntryReply.decode(reply).outcomes();
      if (outcomes.size() == entry.size()) {
        return markRetries(entry, outcomes);
      }
      return forAll(
          entry,
          new UnknownOutcome("expected " + entry.size() + " outcomes, was " + outcomes.size()));
    } catch (MalformedEntryException e) {
      return unknown(entry, e);
    }
  }

  /**
   * Converts the conflict of an append without an expected offset to {@link Busy}, so that the
   * producer retries. It means that {@link DirectAppends} predicted the wrong end offset because an
   * earlier batch was rejected. A large batch is also retried if one of its parts was rejected. A
   * move looks like an election.
   */
  private static List<Outcome> markRetries(List<Pending> entry, List<Outcome.Applied> outcomes) {
    List<Outcome> results = new ArrayList<>(outcomes);
    for (int i = 0; i < results.size(); i++) {
      boolean mispredicted =
          results.get(i) instanceof Outcome.Conflict
              && entry.get(i).command() instanceof Command.Append append
              && append.expectedOffset() == Command.Append.ANY_OFFSET;
      if (mispredicted || results.get(i).equals(Command.AppendParts.INCOMPLETE)) {
        results.set(i, new Busy(EntryBatcher.BUSY_RETRY_MILLIS));
      } else if (results.get(i) instanceof Outcome.Moving) {
        results.set(i, new Outcome.NotLeader(null, false));
      }
    }
    return results;
  }

  private static List<? extends Outcome> unknown(List<Pending> entry, @Nullable Throwable failure) {
    return forAll(entry, new UnknownOutcome(String.valueOf(failure)));
  }

  private static List<Outcome> forAll(List<Pending> entry, Outcome outcome) {
    return entry.stream().map(_ -> outcome).toList();
  }
}
