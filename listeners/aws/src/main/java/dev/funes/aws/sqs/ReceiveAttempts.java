package dev.funes.aws.sqs;

import dev.funes.proto.v1.Delivery;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Remembers what recent requests with a ReceiveRequestAttemptId have received on this node, so that
 * a retry gets the same messages. It forgets the oldest first. Thread-safe.
 */
final class ReceiveAttempts {
  private static final long KEEP_MILLIS = Duration.ofMinutes(5).toMillis();
  private static final long BYTES_MAX = 8 << 20;
  private static final int OVERHEAD_BYTES = 512;

  record Key(String principal, long queueId, String attemptId) {}

  private record Attempt(List<Delivery> deliveries, long millis, long bytes) {}

  private final InstantSource clock;
  private final SequencedMap<Key, Attempt> attempts = new LinkedHashMap<>();
  private long bytes;

  ReceiveAttempts(InstantSource clock) {
    this.clock = clock;
  }

  /** Empty if the attempt is unknown. */
  synchronized List<Delivery> find(Key key) {
    trim();
    Attempt attempt = attempts.get(key);
    return attempt == null ? List.of() : attempt.deliveries();
  }

  synchronized void remember(Key key, List<Delivery> deliveries) {
    if (!deliveries.isEmpty()) {
      long size =
          deliveries.stream().mapToLong(each -> OVERHEAD_BYTES + each.getSerializedSize()).sum();
      Attempt replaced = attempts.putLast(key, new Attempt(deliveries, clock.millis(), size));
      bytes += size - (replaced == null ? 0 : replaced.bytes());
      trim();
    }
  }

  private void trim() {
    long oldest = clock.millis() - KEEP_MILLIS;
    while (!attempts.isEmpty()
        && (bytes > BYTES_MAX || attempts.firstEntry().getValue().millis() < oldest)) {
      bytes -= attempts.pollFirstEntry().getValue().bytes();
    }
  }
}
