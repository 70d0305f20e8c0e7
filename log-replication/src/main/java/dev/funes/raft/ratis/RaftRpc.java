package dev.funes.raft.ratis;

import dev.funes.raft.entries.EntrySender;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.grpc.Context;

/**
 * The gRPC transport of Ratis, extended with {@link CoalescingAppender}, {@link EntrySender} and
 * {@link EntryIntake}. Ratis instantiates it by class name.
 */
public final class RaftRpc implements RpcType {

  static {
    EntrySender.install();
    RatisHostNames.install();
  }

  @Override
  public String name() {
    return RaftRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters);
  }

  private static final class Factory extends GrpcFactory {

    private final Context calls;

    Factory(Parameters parameters) {
      super(parameters);
      this.calls = RatisTls.appenderContext(parameters);
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      return super.newRaftServerRpc(EntryIntake.wrap(server));
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
      return new CoalescingAppender(server, leader, follower, calls);
    }
  }
}
