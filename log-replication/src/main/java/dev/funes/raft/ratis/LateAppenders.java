package dev.funes.raft.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Corrects how Ratis 3.3.0 treats an appender that starts after the election: that of an added
 * listener, and one that replaces a failed or stalled appender. Thread-safe.
 */
final class LateAppenders {

  private static final String IMPL = "org.apache.ratis.server.impl.";

  private static final Method CATCH_UP;
  private static final Field FOLLOWERS;
  private static final Field CACHED_VOTERS;

  static {
    try {
      CATCH_UP = Class.forName(IMPL + "FollowerInfoImpl").getDeclaredMethod("catchUp");
      FOLLOWERS = Class.forName(IMPL + "LeaderStateImpl").getDeclaredField("followerInfoMap");
      CACHED_VOTERS = FOLLOWERS.getType().getDeclaredField("followerInfos");
      CATCH_UP.setAccessible(true);
      FOLLOWERS.setAccessible(true);
      CACHED_VOTERS.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("expected the leader classes of Ratis 3.3.0", e);
    }
  }

  private LateAppenders() {}

  /**
   * Called for each new appender. Until the configuration changes, Ratis would compute the commit
   * index from the match index of the previous appender, which never advances again.
   */
  static void countTowardsCommits(LeaderState leader) {
    try {
      Object followers = FOLLOWERS.get(leader);
      synchronized (followers) { // Ratis fills the cache under this lock.
        CACHED_VOTERS.set(followers, null);
      }
    } catch (IllegalAccessException e) {
      throw new LinkageError("expected access to " + CACHED_VOTERS, e);
    }
  }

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
}
