package dev.funes.raft.ratis;

import dev.funes.raft.ReplicaProgress;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/** Tracks the indexes in a leader's requests to this follower, accepted or not. Thread-safe. */
public final class LeaderRequests {

  private long term = -1;
  private long committedIndex;
  private long sentCommitIndex;
  private long sentIndex;
  private @Nullable String failure;

  synchronized void received(AppendEntriesRequestProto request) {
    if (request.getLeaderTerm() < term) {
      return;
    }
    if (request.getLeaderTerm() > term) {
      term = request.getLeaderTerm();
      committedIndex = -1;
      sentCommitIndex = -1;
      sentIndex = -1;
    }
    committedIndex = Math.max(committedIndex, LeaderCommit.of(request));
    sentCommitIndex = Math.max(sentCommitIndex, request.getLeaderCommit());
    int count = request.getEntriesCount();
    if (count > 0) {
      sentIndex = Math.max(sentIndex, request.getEntries(count - 1).getIndex());
    }
  }

  /**
   * Records how a request with entries ended.
   *
   * @param thrown null when Ratis responded; only a failure of the Raft log itself is kept
   */
  synchronized void ended(@Nullable Throwable thrown) {
    failure = null;
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof IllegalStateException || cause instanceof RaftLogIOException) {
        failure = SubmissionOutcomes.text(cause);
      }
    }
  }

  /** Null when no request has come from the leader of this term. */
  public synchronized ReplicaProgress.@Nullable Leader leader(long currentTerm) {
    return term < currentTerm
        ? null
        : new ReplicaProgress.Leader(committedIndex, sentCommitIndex, sentIndex, failure);
  }
}
