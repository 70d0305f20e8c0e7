package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.FunesException;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import dev.funes.mirror.CheckReport.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes mirrors writable. Not thread-safe. */
public final class Promotion {
  private final MirrorTarget target;
  private final MirrorAdmin admin;
  private final Listener listener;
  private final Notices notices;
  private final CheckReport report = new CheckReport();

  /** Is called on the thread that promotes. */
  public interface Listener {
    void notice(String text);

    /** Gets the size of each record that is compared. */
    void compared(long bytes);

    /** Is the last check before these mirrors are promoted. It throws to prevent that. */
    void approve(List<MirrorInfo> mirrors);

    void promoted(String topic);
  }

  public Promotion(MirrorTarget target, Listener listener) {
    this.target = target;
    this.admin = target.admin().mirrors();
    this.listener = listener;
    this.notices = new Notices(listener::notice);
  }

  /**
   * Throws {@link MirrorException}, and promotes no topic, if anything selected is missing. A
   * failed or interrupted promotion is safe to repeat.
   */
  public void promote(MirrorScope scope) {
    Set<String> known = new HashSet<>(target.topics().keySet());
    known.addAll(scope.source().topicNames());
    scope.topics().requireExclusionsAmong(known);
    TopicInventory inventory = new TopicInventory(scope);
    inventory.requireAnyTopic();
    List<MirrorInfo> mirrors = inventory.mirrors();
    Map<TopicPartition, Long> ends;
    try {
      ends = prepare(scope, inventory);
    } catch (RuntimeException e) {
      try {
        mirrors.forEach(admin::unfence);
      } catch (FunesException second) {
        e.addSuppressed(second);
        notices.note("some mirrors may stay fenced until this command runs again");
      }
      throw e;
    }
    release(mirrors, ends);
    report.summary(scope).forEach(notices::note);
  }

  /**
   * Promotes mirrors whose source is gone.
   *
   * @param gap null to leave none
   */
  public void force(
      List<MirrorInfo> mirrors, TopicSelection selection, @Nullable PromotionGap gap) {
    selection.requireExclusionsAmong(target.topics().keySet());
    listener.approve(mirrors);
    Map<TopicPartition, Long> ends = Map.of();
    try {
      ends =
          target
              .admin()
              .cut(mirrors.stream().map(MirrorInfo::topic).toList(), new LogPosition.End())
              .offsets();
    } catch (FunesException e) {
      if (gap != null) {
        throw e;
      }
      notices.note("the end offsets are not recorded: " + e.getMessage());
    }
    release(mirrors, gap == null ? ends : gap.write(target.admin(), ends, notices));
  }

  /** Leaves the mirrors fenced, and returns their end offsets. */
  private Map<TopicPartition, Long> prepare(MirrorScope scope, TopicInventory inventory) {
    if (scope.registry() != null) {
      report.add(
          Kind.SUBJECT,
          new SchemaCopier(scope.registry(), target.admin().schemas(), new Notices(_ -> {}))
              .copy());
    }
    report.add(Kind.RULE, scope.ruleCopier(inventory).check());
    new TopicCopier(scope.source(), target, notices)
        .follow(inventory.mirrors(), inventory.originals());
    List<PartitionState> states = requireComplete(scope, inventory);
    requireSameRecords(scope.source(), states);
    states.forEach(this::followStart);
    // A copier could otherwise replace the final group offsets with ones that it read earlier.
    inventory.mirrors().forEach(admin::fence);
    report.add(Kind.GROUP, new GroupCopier(scope, notices, true).copy(states));
    report.add(Kind.GROUP, new GroupComparison(scope, true).check(states));
    TopicInventory latest = new TopicInventory(scope);
    Map<TopicPartition, Long> ends = ends(states);
    if (!ends(requireComplete(scope, latest)).equals(ends)
        || !ends.keySet().containsAll(latest.partitions())) {
      throw new MirrorException(
          "no topic was promoted, because the source is still being written to");
    }
    listener.approve(inventory.mirrors());
    return ends;
  }

  private List<PartitionState> requireComplete(MirrorScope scope, TopicInventory inventory) {
    report.add(Kind.TOPIC, inventory.withoutMirror());
    List<PartitionState> states =
        PartitionState.readAll(scope.source(), target, inventory.mirrors());
    states.forEach(state -> check(state, missing(state)));
    requireNoProblem();
    return states;
  }

  private static @Nullable String missing(PartitionState state) {
    String problem = state.defect();
    KafkaSource.Extent extent = state.source();
    if (problem != null || extent == null || extent.end() == state.end()) {
      return problem;
    }
    return extent.stable() <= state.end()
        ? "the source has an open transaction at offset " + extent.stable()
        : state.describeLag(extent.end());
  }

  /**
   * Only a complete comparison finds a tombstone that expired before it was copied, or records that
   * only the mirror compacted before compaction was turned off.
   */
  private void requireSameRecords(KafkaSource source, List<PartitionState> states) {
    Set<TopicPartition> compactedHere =
        states.stream()
            .map(state -> state.partition().topic())
            .distinct()
            .flatMap(target::compactedPartitions)
            .collect(Collectors.toSet());
    try (PairedReader reader = new PairedReader(source, target)) {
      states.forEach(state ->
          check(
              state,
              state.compacted() || compactedHere.contains(state.partition())
                  ? new RecordComparison(reader, state, listener::compared).run()
                  : reader.divergence(state)));
    }
    requireNoProblem();
  }

  /** Deletes what the source has deleted since the copier's last pass. */
  private void followStart(PartitionState state) {
    long start = requireNonNull(state.source()).start();
    if (start > state.start()) {
      target.trim(state.partition(), start);
    }
  }

  private void release(List<MirrorInfo> mirrors, Map<TopicPartition, Long> ends) {
    Map<String, List<Long>> byTopic = new HashMap<>();
    new TreeMap<>(ends)
        .forEach(
            (each, end) -> byTopic.computeIfAbsent(each.topic(), _ -> new ArrayList<>()).add(end));
    for (MirrorInfo mirror : mirrors) {
      admin.release(mirror, byTopic.getOrDefault(mirror.topic(), List.of()));
      report.add(Kind.TOPIC, List.of(CheckedItem.same(mirror.topic(), "")));
      listener.promoted(mirror.topic());
    }
  }

  private static Map<TopicPartition, Long> ends(List<PartitionState> states) {
    return states.stream()
        .collect(Collectors.toMap(PartitionState::partition, PartitionState::end));
  }

  private void check(PartitionState state, @Nullable String problem) {
    if (problem != null) {
      notices.problem(state.partition() + ": " + problem);
    }
  }

  private void requireNoProblem() {
    report.reportTo(notices);
    if (!notices.problems().isEmpty()) {
      throw new MirrorException("no topic was promoted, because the copy is not complete");
    }
  }
}
