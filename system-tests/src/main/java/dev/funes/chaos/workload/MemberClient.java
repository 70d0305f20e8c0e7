package dev.funes.chaos.workload;

import dev.funes.chaos.history.Op;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RunInfo;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;

/**
 * A native or Kafka member of a consumer group, which reads its partitions and commits its
 * positions. From time to time it leaves without committing, stalls until it is evicted, or
 * rejoins.
 */
final class MemberClient extends WorkloadClient {
  static final Duration SESSION = Duration.ofSeconds(6);
  static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(20);

  private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(25);
  private static final long STALL_STEP_MILLIS = 100;
  private static final int COMMIT_EVERY_POLLS = 5;
  private static final long LIFE_NANOS_MIN = TimeUnit.SECONDS.toNanos(20);
  private static final long LIFE_NANOS_MAX = TimeUnit.SECONDS.toNanos(90);

  private final WorkloadContext shared;
  private final String group;
  private final Function<String, ConsumerAdapter> sources;
  private final SplittableRandom random;
  private final PositionTracker positions;
  private int lives;
  private String member = "";
  private boolean stalled;

  /**
   * @param sources opens a consumer with the given client id
   */
  MemberClient(
      WorkloadContext shared, String group, int number, Function<String, ConsumerAdapter> sources) {
    super(shared, "member-%s-%d".formatted(group, number));
    this.shared = shared;
    this.group = group;
    this.sources = sources;
    this.random = new SplittableRandom(shared.info.seed() * 43 + name().hashCode());
    this.positions = new PositionTracker(shared, log, group);
  }

  @Override
  void run() throws InterruptedException {
    while (!isStopped()) {
      try {
        live();
      } catch (FunesException | KafkaException e) {
        recover(e);
      }
    }
  }

  private void live() throws InterruptedException {
    member = name() + "." + ++lives;
    stalled = false;
    positions.clear();
    long end = shared.clock.nanos() + random.nextLong(LIFE_NANOS_MIN, LIFE_NANOS_MAX);
    try (ConsumerAdapter source = sources.apply(member)) {
      source.subscribe(
          shared.settings.topics().stream().map(RunInfo.TopicPlan::name).toList(),
          new Changes(source));
      work(source, end);
      if (isStopped()) {
        var _ = commit(source, positions.all());
      } else if (random.nextInt(3) == 0) {
        stall();
        poll(source); // It learns that it was evicted, or just leaves.
      }
    }
  }

  private void work(ConsumerAdapter source, long endNanos) {
    for (int polls = 1;
        !isStopped() && (shared.draining || shared.clock.nanos() < endNanos);
        polls++) {
      poll(source);
      if (shared.draining || polls % COMMIT_EVERY_POLLS == 0) {
        var _ = commit(source, positions.all());
      }
    }
  }

  private void stall() throws InterruptedException {
    stalled = true;
    long end = shared.clock.nanos() + STALL_NANOS;
    while (!shared.draining && shared.clock.nanos() < end) {
      Thread.sleep(STALL_STEP_MILLIS);
    }
  }

  private void poll(ConsumerAdapter source) {
    shared.delivered.addAndGet(positions.poll(source));
  }

  /**
   * Records each partition's offset as an operation of its own, although they are sent together.
   *
   * @return true if the commit succeeded, which proves that the member still owned the partitions
   */
  private boolean commit(ConsumerAdapter source, Map<TopicPartition, Long> offsets) {
    if (offsets.isEmpty()) {
      return false;
    }
    List<Long> ids = new ArrayList<>();
    offsets.forEach((partition, offset) ->
        ids.add(
            log.committing(group, member, source.generation(), shared.number(partition), offset)));
    try {
      source.commit(offsets);
    } catch (FunesException | KafkaException e) {
      // Even if the commit was rejected, an earlier attempt may have been applied.
      ids.forEach(id -> log.committed(id, OpOutcome.UNKNOWN, WriteOutcomes.text(e)));
      reportIfFatal(e);
      return false;
    }
    ids.forEach(id -> log.committed(id, OpOutcome.OK, ""));
    offsets.forEach(
        (partition, offset) -> shared.kafkaLag.reached(group, shared.number(partition), offset));
    return true;
  }

  /** Records the changes of ownership. */
  private final class Changes implements ConsumerAdapter.Rebalances {
    private final ConsumerAdapter source;

    /** Assigned by a callback that proves no ownership. The member does not commit for them. */
    private final Set<TopicPartition> unconfirmed = new HashSet<>();

    Changes(ConsumerAdapter source) {
      this.source = source;
    }

    @Override
    public void assigned(Collection<TopicPartition> partitions) {
      if (stalled && source.reportsStaleAssignments()) {
        unconfirmed.addAll(partitions);
        lost(partitions);
        return;
      }
      for (TopicPartition partition : partitions) {
        long position = source.position(partition);
        positions.set(partition, position);
        note(Op.Change.GAINED, partition, position);
      }
    }

    @Override
    public void revoked(Collection<TopicPartition> partitions) {
      Map<TopicPartition, Long> offsets = positions.all();
      offsets.keySet().retainAll(partitions);
      offsets.keySet().removeAll(unconfirmed);
      // One time in four it does not commit, so that its last records are delivered again.
      boolean owned = random.nextInt(4) != 0 && commit(source, offsets);
      // Without a successful commit, its session may have expired and another member may own them.
      gone(owned ? Op.Change.RELEASED : Op.Change.LOST, partitions);
    }

    @Override
    public void lost(Collection<TopicPartition> partitions) {
      gone(Op.Change.LOST, partitions);
    }

    private void gone(Op.Change change, Collection<TopicPartition> partitions) {
      partitions.forEach(partition -> note(change, partition, positions.remove(partition)));
    }

    private void note(Op.Change change, TopicPartition partition, long position) {
      log.ownership(change, group, member, source.generation(), shared.number(partition), position);
    }
  }
}
