package dev.funes.mirror;

import dev.funes.client.FunesException;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.mirror.CheckReport.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the target has everything selected that the source had when the check began. It
 * changes nothing. Not thread-safe.
 */
public final class Verification {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final MirrorScope scope;
  private final KafkaSource source;
  private final MirrorTarget target;
  private final Consumer<String> output;
  private final LongConsumer progress;
  private final CheckReport report = new CheckReport();
  private final List<Result> results = new ArrayList<>();

  /** The stable offset of each source partition at the start. */
  private final Map<TopicPartition, Long> goals = new TreeMap<>();

  /**
   * The comparison of one partition.
   *
   * @param equal the number of equal records
   * @param lag the offsets that are not copied yet
   * @param difference the first one; null if there is none
   */
  public record Result(
      TopicPartition partition,
      long from,
      long to,
      long equal,
      long lag,
      @Nullable String difference) {}

  /**
   * @param progress gets the size of each record
   */
  public Verification(MirrorScope scope, Consumer<String> output, LongConsumer progress) {
    this.scope = scope;
    this.source = scope.source();
    this.target = scope.target();
    this.output = output;
    this.progress = progress;
  }

  /**
   * Runs the check, once.
   *
   * @param wait how long a copier may take to catch up
   */
  public CheckReport run(Duration wait) throws InterruptedException {
    TopicInventory inventory = awaitCopier(wait);
    report.add(Kind.TOPIC, inventory.withoutMirror());
    report.add(Kind.RULE, scope.ruleCopier(inventory).check());
    if (scope.registry() != null) {
      report.add(Kind.SUBJECT, SchemaCopier.check(scope.registry(), target.admin().schemas()));
    }
    try (PairedReader reader = new PairedReader(source, target)) {
      inventory.mirrors().forEach(mirror -> verify(reader, mirror));
    }
    return report;
  }

  /** The partitions of the mirrors that were compared. */
  public List<Result> results() {
    return List.copyOf(results);
  }

  /** Also checks the configs and the groups. A group that has matched once is accepted. */
  private TopicInventory awaitCopier(Duration wait) throws InterruptedException {
    TopicInventory inventory = new TopicInventory(scope);
    inventory.requireAnyTopic();
    inventory.partitions().forEach(each -> goals.put(each, 0L));
    source
        .extents(inventory.partitions())
        .forEach((each, extent) -> goals.put(each, extent.stable()));
    GroupComparison comparison = new GroupComparison(scope, false);
    Map<String, CheckedItem> groups = new HashMap<>();
    Notices notices = new Notices(output);
    long startNanos = System.nanoTime();
    while (true) {
      List<PartitionState> states = PartitionState.readAll(source, target, inventory.mirrors());
      groups.values().removeIf(CheckedItem::differs);
      comparison.check(states).forEach(each -> groups.putIfAbsent(each.name(), each));
      var configs = new TopicCopier(source, target, notices).differences(inventory.mirrors());
      boolean caughtUp =
          configs.isEmpty()
              && PartitionState.byPartition(states).keySet().containsAll(goals.keySet())
              && states.stream()
                  .noneMatch(each ->
                      each.mirror().state() == MirrorInfo.State.COPYING && shortfall(each) != null)
              && groups.values().stream().noneMatch(CheckedItem::differs);
      if (caughtUp
          || System.nanoTime() - startNanos >= wait.toNanos()
          || inventory.mirrors().stream()
              .noneMatch(each -> each.state() == MirrorInfo.State.COPYING)) {
        report.add(Kind.GROUP, groups.values());
        configs.forEach((topic, difference) ->
            report.add(Kind.TOPIC, List.of(CheckedItem.different(topic, difference))));
        return inventory;
      }
      notices.note("waiting up to " + wait.toSeconds() + " s for the copier to catch up");
      Thread.sleep(PAUSE);
      inventory = new TopicInventory(scope);
    }
  }

  private void verify(PairedReader reader, MirrorInfo mirror) {
    String topic = mirror.topic();
    Map<TopicPartition, Result> partitions = new TreeMap<>();
    goals.keySet().stream()
        .filter(each -> each.topic().equals(topic))
        .forEach(each ->
            partitions.put(
                each, new Result(each, 0, 0, 0, 0, "the mirror does not have this partition yet")));
    PartitionState.readAll(source, target, List.of(mirror))
        .forEach(state -> partitions.put(state.partition(), compare(reader, state)));
    results.addAll(partitions.values());
    long different = partitions.values().stream().filter(each -> each.difference() != null).count();
    report.add(
        Kind.TOPIC,
        List.of(
            different == 0
                ? CheckedItem.same(topic, "")
                : CheckedItem.different(
                    topic,
                    "it differs in %d of %d partitions".formatted(different, partitions.size()))));
  }

  /** A partition that cannot be read does not hide the results of the others. */
  private Result compare(PairedReader reader, PartitionState state) {
    RecordComparison records = new RecordComparison(reader, state, progress);
    String difference;
    try {
      difference = records.run();
    } catch (FunesException | MirrorException e) {
      // This fails in an outage, during which every further partition would time out too.
      var _ = PartitionState.readAll(source, target, List.of(state.mirror()));
      difference = String.valueOf(e.getMessage());
    }
    return new Result(
        state.partition(),
        records.from(),
        state.end(),
        records.equal(),
        state.lag(),
        difference != null ? difference : shortfall(state));
  }

  private @Nullable String shortfall(PartitionState state) {
    long goal = goals.getOrDefault(state.partition(), 0L);
    return state.source() == null || Math.max(state.next(), state.source().start()) >= goal
        ? null
        : state.describeLag(goal);
  }
}
