package dev.funes.http.sso;

import dev.funes.security.oidc.SignOnException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Limits the codes that a node redeems at once, because anyone can make one up. Client addresses
 * are hashed to lanes, so one address cannot take all turns. Clients of one lane, such as those
 * behind a proxy, are served in order. Thread-safe.
 */
final class RedemptionTurns {
  private static final int LANES = 16;
  private static final int RUNNING_PER_LANE_MAX = 4;
  private static final int WAIT_SECONDS_MAX = 15;

  interface Redemption<T> {
    T run() throws SignOnException;
  }

  private final List<Semaphore> lanes =
      Stream.generate(() -> new Semaphore(RUNNING_PER_LANE_MAX, true)).limit(LANES).toList();

  <T> T run(String host, Redemption<T> redemption) throws SignOnException {
    Semaphore lane = lanes.get(Math.floorMod(host.hashCode(), LANES));
    try {
      if (!lane.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw SignOnException.unavailable("too many logins are waiting");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw SignOnException.unavailable("the node is shutting down");
    }
    try {
      return redemption.run();
    } finally {
      lane.release();
    }
  }
}
