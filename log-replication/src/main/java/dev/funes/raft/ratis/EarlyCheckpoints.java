package dev.funes.raft.ratis;

import java.io.IOException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a leader's request to install a checkpoint until the local Raft log is open; the leader
 * retries. In Ratis 3.3.1, SnapshotInstallationHandler marks the install as in progress and then
 * fails on the unopened log. It would report "in progress" forever, and the replica would never
 * recover. Runs on network threads.
 */
public final class EarlyCheckpoints implements ServerInterceptor {

  private final Supplier<@Nullable RaftServer> server;

  /**
   * @param server null until it is built
   */
  public EarlyCheckpoints(Supplier<@Nullable RaftServer> server) {
    this.server = server;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean rejected;

      @Override
      public void onMessage(Q message) {
        if (message instanceof InstallSnapshotRequestProto request && !isOpen(request)) {
          rejected = true;
          call.close(
              Status.UNAVAILABLE.withDescription("the Raft log is not open yet"), new Metadata());
        } else if (!rejected) {
          super.onMessage(message);
        }
      }

      @Override
      public void onHalfClose() {
        if (!rejected) {
          super.onHalfClose();
        }
      }
    };
  }

  /** Also returns true for an unknown Raft group, which Ratis rejects itself. */
  boolean isOpen(InstallSnapshotRequestProto request) {
    RaftServer built = server.get();
    if (built == null) {
      return false;
    }
    RaftGroupIdProto group = request.getServerRequest().getRaftGroupId();
    RaftServer.Division division;
    try {
      division = built.getDivision(RaftGroupId.valueOf(group.getId()));
    } catch (IOException e) {
      return true;
    }
    try {
      var _ = division.getRaftLog(); // Throws until the log is open; Ratis has no other check.
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }
}
