package dev.funes.raft.ratis;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * Keeps a replica out of elections while its node starts. As a leader it could serve no client,
 * because its ports are closed. As a voter it would restore the quorum of some Raft groups but not
 * of those in which it has the longest log, and replicating their writes would delay its start.
 *
 * <p>A candidate that was turned away is already serving, and has less to replay. The replica
 * therefore waits for its next attempt before it stands itself. Thread-safe.
 */
public final class Candidacy {

  private final BooleanSupplier nodeIsStarting;
  private final long yieldNanos;
  private final LongSupplier nanoTime;
  private volatile long yieldEndNanos;

  /**
   * @param electionMillisMax the longest time between two attempts of a candidate
   */
  public Candidacy(BooleanSupplier nodeIsStarting, int electionMillisMax, LongSupplier nanoTime) {
    this.nodeIsStarting = nodeIsStarting;
    this.yieldNanos = TimeUnit.MILLISECONDS.toNanos(electionMillisMax) * 5 / 4;
    this.nanoTime = nanoTime;
    this.yieldEndNanos = nanoTime.getAsLong();
  }

  /** Whether the replica may start an election when its timer expires. */
  boolean mayStand() {
    return !isStarting() && nanoTime.getAsLong() - yieldEndNanos >= 0;
  }

  public boolean isStarting() {
    return nodeIsStarting.getAsBoolean();
  }

  /** Called before each vote and pre-vote. */
  void requireVoter() throws ServerNotReadyException {
    if (isStarting()) {
      yieldEndNanos = nanoTime.getAsLong() + yieldNanos;
      throw new ServerNotReadyException("the node is starting");
    }
  }

  /** The candidate may be unable to win, so this replica must not wait for it. */
  void voteDenied() {
    yieldEndNanos = nanoTime.getAsLong();
  }
}
