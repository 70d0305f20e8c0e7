package dev.funes.raft.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Carries the leader's commit index to a follower. Ratis lowers the commit index of a request to
 * the request's last entry, so it does not tell the follower how far behind it is.
 *
 * <p>The index takes the place of the commit indexes and addresses of all replicas, which Ratis
 * lists in every request and no follower uses.
 */
final class LeaderCommit {
  private LeaderCommit() {}

  static AppendEntriesRequestProto attach(AppendEntriesRequestProto request, long committedIndex) {
    AppendEntriesRequestProto.Builder changed = request.toBuilder().clearCommitInfos();
    if (committedIndex > request.getLeaderCommit()) {
      changed.addCommitInfos(
          CommitInfoProto.newBuilder()
              .setServer(
                  RaftPeerProto.newBuilder().setId(request.getServerRequest().getRequestorId()))
              .setCommitIndex(committedIndex));
    }
    return changed.build();
  }

  /** No index is attached if Ratis has not lowered it. */
  static long of(AppendEntriesRequestProto request) {
    for (CommitInfoProto each : request.getCommitInfosList()) {
      if (each.getServer().getId().equals(request.getServerRequest().getRequestorId())) {
        return Math.max(each.getCommitIndex(), request.getLeaderCommit());
      }
    }
    return request.getLeaderCommit();
  }
}
