package dev.funes.raft.ratis;

import java.lang.reflect.Method;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ends the bootstrap of a listener that the leader has added. Ratis 3.3.0 does so only for voters.
 * Until the next election, such a listener would serve no read, and a later addition that fails
 * would stop the replication to it. Thread-safe.
 */
final class AddedListeners {

  private static final Method CATCH_UP = catchUp();

  private AddedListeners() {}

  /** Called before each request to a follower. */
  static void endBootstrap(LogAppender appender) {
    FollowerInfo follower = appender.getFollower();
    if (appender.getLeaderState().isFollowerBootstrapping(follower)
        && RatisIds.isListener(appender.getServer(), follower.getId())) {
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
      throw new LinkageError("expected the FollowerInfoImpl of Ratis 3.3.0", e);
    }
  }
}
