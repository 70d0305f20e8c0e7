package dev.funes.kafka.group;

import dev.funes.broker.CommitConnection;
import dev.funes.kafka.api.KafkaRequest;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a client last used its connection for certain. If a request follows from the response
 * to an earlier one, it and all later requests were sent after that one arrived, however long the
 * network held them. See ADR 111. Call it only from a handler method, except for {@link #joined}.
 */
public final class RoundTrips implements AutoCloseable {
  /** It awaits each heartbeat's response. Other clients may send several in a row. */
  private static final String SARAMA = "sarama ";

  private record Arrival(String memberId, int generation, long nanos) {}

  private volatile @Nullable Arrival join;
  private @Nullable Arrival heartbeat;
  private long inUseNanos;

  private RoundTrips(long openedNanos) {
    this.inUseNanos = openedNanos;
  }

  public static RoundTrips of(KafkaRequest request) {
    return request.state(
        RoundTrips.class, () -> new RoundTrips(request.commitConnection().openedNanos()));
  }

  /** Describes the connection of a commit that has just arrived. */
  static CommitConnection connectionOf(KafkaRequest commit) {
    return commit.commitConnection().inUseAt(of(commit).inUseNanos);
  }

  /** Records a JoinGroup response before it is sent. Any thread may call. */
  public void joined(String memberId, int generation) {
    join = new Arrival(memberId, generation, System.nanoTime());
  }

  /** Records a SyncGroup request. */
  public void sync(String memberId, int generation) {
    follows(join, memberId, generation);
  }

  /** Records a Heartbeat request. */
  public void heartbeat(String software, String memberId, int generation) {
    if (software.startsWith(SARAMA)) {
      follows(heartbeat, memberId, generation);
      heartbeat = new Arrival(memberId, generation, System.nanoTime());
    }
  }

  private void follows(@Nullable Arrival earlier, String memberId, int generation) {
    if (earlier != null
        && earlier.memberId.equals(memberId)
        && earlier.generation == generation
        && earlier.nanos - inUseNanos > 0) {
      inUseNanos = earlier.nanos;
    }
  }

  @Override
  public void close() {}
}
