package dev.funes.chaos.proxy;

import com.google.protobuf.Message;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Simulates an unreliable network for producers. It drops acknowledgements, duplicates requests and
 * delays both, some by more than a minute. Each record must still be stored exactly once.
 */
public final class UnsureAcks extends ProxyBehavior {
  private static final long DELAY_MILLIS_MIN = 50;
  private static final long DELAY_MILLIS_MAX = 3_000;
  private static final long LONG_DELAY_MILLIS_MIN = 61_000;
  private static final long LONG_DELAY_MILLIS_MAX = 90_000;
  private static final int LONG_OF = 5; // one in this many delays is long
  private static final long AGAIN_MILLIS_MAX = 2_000;

  private final SplittableRandom random;
  private final int of;
  private final boolean deduplication;
  private final AtomicLong lost = new AtomicLong();
  private final AtomicLong doubled = new AtomicLong();
  private final AtomicLong delayed = new AtomicLong();
  private final AtomicLong delayedLong = new AtomicLong();

  /**
   * @param of each kind of fault affects one in this many requests
   * @param deduplication false strips producer ids and sequences, to show that the run then fails
   */
  public UnsureAcks(long seed, int of, boolean deduplication) {
    this.random = new SplittableRandom(seed);
    this.of = of;
    this.deduplication = deduplication;
  }

  private long random(long from, long to) {
    synchronized (random) {
      return random.nextLong(from, to);
    }
  }

  private boolean oneIn(int many) {
    return random(0, many) == 0;
  }

  private long delay() {
    delayed.incrementAndGet();
    if (oneIn(LONG_OF)) {
      delayedLong.incrementAndGet();
      return random(LONG_DELAY_MILLIS_MIN, LONG_DELAY_MILLIS_MAX);
    }
    return random(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX);
  }

  @Override
  public void request(Wire wire, Message request) {
    if (!(request instanceof ProduceRequest produce) || !produce.hasBatch()) {
      wire.toNode(request);
      return;
    }
    ProduceRequest sent = deduplication ? produce : SequenceStripper.of(produce);
    if (oneIn(2 * of)) {
      wire.later(delay(), () -> wire.toNodeApart(sent));
      return; // the client times out and retries
    }
    wire.toNode(sent);
    if (oneIn(of)) {
      doubled.incrementAndGet();
      wire.later(random(0, AGAIN_MILLIS_MAX), () -> wire.toNodeApart(sent));
    }
  }

  @Override
  public void response(Wire wire, Message response) {
    if (!(response instanceof ProduceResponse)) {
      wire.toClient(response);
    } else if (oneIn(of)) {
      lost.incrementAndGet();
    } else if (oneIn(2 * of)) {
      wire.later(delay(), () -> wire.toClient(response));
    } else {
      wire.toClient(response);
    }
  }

  @Override
  public long count() {
    return lost.get() + doubled.get() + delayed.get();
  }

  /** Summarizes the injected faults. */
  public String text() {
    return "%d acknowledgements dropped, %d requests duplicated, %d delayed, %d of them for over a minute"
        .formatted(lost.get(), doubled.get(), delayed.get(), delayedLong.get());
  }
}
