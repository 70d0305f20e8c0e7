package dev.funes.raft.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Corrects how Ratis 3.3.1 treats an appender that starts after the election: that of an added
 * listener, and one that replaces a failed or stalled appender. Thread-safe.
 */
final class LateAppenders {

  private static final Method CATCH_UP = catchUp();

  private LateAppenders() {}

  /**
   * Called before each request to a follower. Ratis ends the bootstrap only of a voter that it is
   * adding. An added listener would serve no read, and any later addition that fails would stop
   * every late appender until the next election.
   */
  static void endBootstrap(LogAppender appender) {
    FollowerInfo follower = appender.getFollower();
    if (!appender.getLeaderState().isFollowerBootstrapping(follower)) {
      return;
    }
    RaftConfiguration members = appender.getServer().getRaftConf();
    if (members.getPeer(follower.getId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER) != null) {
      try {
        CATCH_UP.invoke(follower);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("expected access to " + CATCH_UP, e);
      }
    }
  }

  private static Method catchUp() {
    try {
      Method method =
          Class.forName("org.apache.ratis.server.impl.FollowerInfoImpl")
              .getDeclaredMethod("catchUp");
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("expected the FollowerInfoImpl of Ratis 3.3.1", e);
    }
  }
}
