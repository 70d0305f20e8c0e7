package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.FunesException;
import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which partitions are copied, and checks each before it starts or continues. Not
 * thread-safe.
 */
final class PartitionSupervisor {
  private final KafkaSource source;
  private final MirrorTarget target;
  private final RecordCopier records;
  private final Notices notices;
  private final Predicate<String> skipExpired;
  private final Map<TopicPartition, PartitionCopy> copies = new HashMap<>();
  private @Nullable PairedReader reader;

  PartitionSupervisor(
      KafkaSource source,
      MirrorTarget target,
      RecordCopier records,
      Notices notices,
      Predicate<String> skipExpired) {
    this.source = source;
    this.target = target;
    this.records = records;
    this.notices = notices;
    this.skipExpired = skipExpired;
  }

  /**
   * Copies exactly these mirrors from now on, reports their progress, and returns the partitions
   * that are not stopped.
   */
  List<PartitionState> update(List<MirrorInfo> mirrors) {
    List<PartitionState> states = PartitionState.readAll(source, target, mirrors);
    // Listed again, because the end offset of a promoted topic is not a position in the source.
    Set<Long> ids =
        target.admin().mirrors().list().stream()
            .map(MirrorInfo::topicId)
            .collect(Collectors.toCollection(HashSet::new));
    ids.retainAll(mirrors.stream().map(MirrorInfo::topicId).collect(Collectors.toSet()));
    copies.values().stream()
        .filter(copy -> !ids.contains(copy.mirror().topicId()))
        .forEach(PartitionCopy::abandon);
    copies.values().removeIf(copy -> !ids.contains(copy.mirror().topicId()));
    List<PartitionState> healthy = new ArrayList<>();
    List<MirrorInfo> reports = new ArrayList<>();
    try {
      states.stream()
          .filter(each -> ids.contains(each.mirror().topicId()))
          .collect(Collectors.groupingBy(PartitionState::mirror))
          .forEach((mirror, partitions) -> reports.add(update(mirror, partitions, healthy)));
    } finally {
      if (reader != null) {
        reader.close();
        reader = null;
      }
    }
    target.admin().mirrors().report(reports);
    return healthy;
  }

  private MirrorInfo update(
      MirrorInfo mirror, List<PartitionState> partitions, List<PartitionState> healthy) {
    List<String> errors = new ArrayList<>();
    for (PartitionState state : partitions) {
      String error = update(state);
      if (error == null) {
        healthy.add(state);
      } else {
        errors.add("partition " + state.partition().partition() + ": " + error);
        notices.problem(state.partition() + " is stopped: " + error);
      }
    }
    return mirror.withProgress(partitions.stream().mapToLong(PartitionState::lag).sum(), errors);
  }

  /** Returns why the partition is stopped, or null. */
  private @Nullable String update(PartitionState state) {
    PartitionCopy copy = copies.get(state.partition());
    boolean isRunning = copy != null && copy.isRunning();
    if (copy != null && copy.error() != null) {
      return copy.error();
    }
    // A running copy may have read the deleted records already. Otherwise its next fetch fails.
    String problem = state.problem(skipExpired.test(state.partition().topic()) || isRunning);
    if (copy == null || !isRunning) {
      copy =
          new PartitionCopy(
              state.mirror(),
              state.partition(),
              Math.max(state.next(), state.source() == null ? 0 : state.source().start()));
      copies.put(state.partition(), copy);
    }
    if (problem != null) {
      if (state.isTruncated()) {
        copy.stop(problem);
      }
      copy.abandon();
      return problem;
    }
    try {
      if (!isRunning) {
        start(state, copy);
      }
      long start = requireNonNull(state.source()).start();
      if (copy.isRunning() && start > state.start() && start <= state.end()) {
        target.trim(state.partition(), start);
      }
    } catch (FunesException e) {
      copy.fail(e);
    } catch (MirrorException e) {
      copy.abandon();
      return e.getMessage();
    }
    return copy.error();
  }

  private void start(PartitionState state, PartitionCopy copy) {
    if (state.end() > state.start()) {
      reader = reader == null ? new PairedReader(source, target) : reader;
      String divergence = reader.divergence(state);
      if (divergence != null) {
        copy.stop(divergence);
        return;
      }
    }
    target.startAt(state.mirror(), state.partition().partition(), state.end(), copy.end());
    if (copy.end() > state.next()) {
      notices.note(
          "%s: skipped the offsets %d to %d, which the source has deleted"
              .formatted(state.partition(), state.next(), copy.end() - 1));
    }
    records.add(copy);
  }

  /** Returns the end offset of a running copy. */
  OptionalLong position(TopicPartition partition) {
    PartitionCopy copy = copies.get(partition);
    return copy != null && copy.isRunning() ? OptionalLong.of(copy.end()) : OptionalLong.empty();
  }

  /**
   * Has every partition checked again, because the source may return from an outage with other
   * records.
   */
  void abandonAll() {
    copies.values().forEach(PartitionCopy::abandon);
  }
}
