package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import dev.funes.mirror.CheckReport.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copier. It keeps no state of its own, so it can be killed at any time, and several can run at
 * once. Its passes copy everything but records, which a {@link RecordCopier} moves meanwhile. Only
 * {@link #stop} is thread-safe.
 */
public final class MirrorRun implements AutoCloseable {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long TICK_MILLIS = 100;
  private static final int FAILED_PASSES_MAX = 5;

  private final MirrorScope scope;
  private final Settings settings;
  private final Listener listener;
  private final Notices notices;
  private final @Nullable SchemaCopier schemas;
  private final TopicCopier topics;
  private final RecordCopier records;
  private final PartitionSupervisor partitions;
  private final GroupCopier groups;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The stable offset of each source partition when it was first seen. */
  private final Map<TopicPartition, Long> goals = new HashMap<>();

  private List<PartitionState> states = List.of();

  /**
   * How to copy.
   *
   * @param bytesPerSecond 0 for no limit
   * @param skipExpired selects the topics that continue after their source has deleted records that
   *     were not copied
   * @param once true to end when the records that were committed at the start are copied
   */
  public record Settings(long bytesPerSecond, Predicate<String> skipExpired, boolean once) {}

  /** Is called on the thread that runs the copier. */
  public interface Listener {
    void notice(String text);

    /** Gets the totals of this run, and the offsets that remain. */
    void progress(long records, long bytes, long lag);
  }

  public MirrorRun(MirrorScope scope, Settings settings, Listener listener) {
    KafkaSource source = scope.source();
    RegistrySource registry = scope.registry();
    MirrorTarget target = scope.target();
    this.scope = scope;
    this.settings = settings;
    this.listener = listener;
    this.notices = new Notices(listener::notice);
    this.schemas =
        registry == null ? null : new SchemaCopier(registry, target.admin().schemas(), notices);
    this.topics = new TopicCopier(source, target, notices);
    this.groups = new GroupCopier(scope, notices, false);
    this.records = new RecordCopier(source, target.admin().mirrors(), settings.bytesPerSecond());
    this.partitions =
        new PartitionSupervisor(source, target, records, notices, settings.skipExpired());
  }

  /** Copies until it is stopped or done, and returns what the last pass could not copy. */
  public List<String> run() throws InterruptedException {
    CheckReport rules = new CheckReport();
    rules.add(Kind.RULE, scope.ruleCopier(new TopicInventory(scope)).copy(listener::notice));
    int failures = 0;
    for (boolean first = true; stopped.getCount() > 0; first = false) {
      try {
        pass(first);
        failures = 0;
      } catch (FunesException | MirrorException e) {
        boolean isTemporary =
            e instanceof FunesException failure && MirrorTarget.isTemporary(failure);
        if ((first && !isTemporary) || (settings.once() && ++failures == FAILED_PASSES_MAX)) {
          throw e;
        }
        partitions.abandonAll();
        notices.problem(e.getMessage() + "; retrying");
      }
      boolean mayEnd = settings.once() && failures == 0;
      if (mayEnd && states.stream().allMatch(each -> each.end() >= goal(each))) {
        break;
      }
      pause(mayEnd);
    }
    showProgress();
    return Stream.concat(
            notices.problems().stream(), rules.differences().stream().map(CheckReport.Entry::text))
        .toList();
  }

  public void stop() {
    stopped.countDown();
  }

  private void pass(boolean first) {
    notices.beginPass();
    copySchemas(first);
    String readFailure = records.takeFailure();
    if (readFailure != null) {
      notices.note(readFailure + "; retrying");
    }
    TopicInventory inventory = new TopicInventory(scope);
    report(Kind.TOPIC, inventory.uncopied());
    if (inventory.isEmpty()) {
      notices.problem("the source has no selected topic");
    }
    states = partitions.update(topics.copy(inventory));
    try {
      report(Kind.GROUP, groups.copy(states));
    } catch (MirrorException e) {
      notices.problem("the offsets of groups are not copied: " + e.getMessage());
    }
  }

  private void report(Kind kind, List<CheckedItem> items) {
    CheckReport report = new CheckReport();
    report.add(kind, items);
    report.reportTo(notices);
  }

  /** Only the first pass depends on the registry, so that its outage does not stop the records. */
  private void copySchemas(boolean first) {
    try {
      if (schemas != null) {
        schemas.copy();
      }
    } catch (MirrorException e) {
      if (first) {
        throw e;
      }
      notices.problem(String.valueOf(e.getMessage()));
    }
  }

  private long goal(PartitionState state) {
    return goals.computeIfAbsent(state.partition(), _ -> requireNonNull(state.source()).stable());
  }

  private void pause(boolean untilCaughtUp) throws InterruptedException {
    states.forEach(this::goal);
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < PAUSE_NANOS
        && !stopped.await(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
      records.requireAlive();
      showProgress();
      if (untilCaughtUp && states.stream().allMatch(each -> position(each) >= goal(each))) {
        return;
      }
    }
  }

  private long position(PartitionState state) {
    return partitions.position(state.partition()).orElse(state.end());
  }

  private void showProgress() {
    long lag =
        states.stream()
            .mapToLong(each -> Math.max(0, requireNonNull(each.source()).end() - position(each)))
            .sum();
    listener.progress(records.records(), records.bytes(), lag);
  }

  @Override
  public void close() {
    records.close();
  }
}
