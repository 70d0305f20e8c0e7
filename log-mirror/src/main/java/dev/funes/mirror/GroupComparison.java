package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.GroupInfo;
import dev.funes.client.QueueSummary;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each group would continue here where it does on the source. A running group moves
 * ahead of its copy, so a repeated check accepts any offset between those that it has seen. Not
 * thread-safe.
 */
final class GroupComparison {
  private final MirrorScope scope;
  private final Admin target;
  private final boolean promoting;
  private final Map<String, Map<TopicPartition, LongSummaryStatistics>> seen = new HashMap<>();

  /**
   * A group's place in a partition of the target.
   *
   * @param queue null for a committed offset
   */
  private record Position(long offset, @Nullable QueueSummary queue) {
    String remedy() {
      return "'funes %s' lets it be copied again, and --exclude-group keeps it as it is"
          .formatted(queue == null ? "group delete" : "queue delete " + queue.info().name());
    }
  }

  /**
   * @param promoting true to reject a group that can still move on the source
   */
  GroupComparison(MirrorScope scope, boolean promoting) {
    this.scope = scope;
    this.target = scope.target().admin();
    this.promoting = promoting;
  }

  /** Returns an item for each group that reads one of these partitions on either side. */
  List<CheckedItem> check(List<PartitionState> states) {
    var partitions =
        PartitionState.byPartition(states.stream().filter(each -> each.source() != null).toList());
    var copies = positions(partitions.keySet());
    Map<String, CheckedItem> items = new TreeMap<>();
    copies.forEach((name, copy) ->
        items.put(name, CheckedItem.different(name, onlyHere(copy.entrySet().iterator().next()))));
    for (SourceGroup group : SourceGroup.readAll(scope, partitions, promoting)) {
      String difference =
          group.failure() != null
              ? group.failure()
              : difference(group, copies.getOrDefault(group.name(), Map.of()), partitions);
      items.put(
          group.name(),
          difference == null
              ? CheckedItem.same(group.name(), caveat(group))
              : CheckedItem.different(group.name(), difference));
    }
    items.replaceAll(
        (name, item) -> scope.excludedGroups().test(name) ? CheckedItem.excluded(name, "") : item);
    return List.copyOf(items.values());
  }

  private Map<String, Map<TopicPartition, Position>> positions(Set<TopicPartition> partitions) {
    Map<String, Map<TopicPartition, Position>> groups = new HashMap<>();
    for (GroupInfo group : target.listGroups()) {
      var positions = groups.computeIfAbsent(group.name(), _ -> new TreeMap<>());
      target
          .committedOffsets(group.name())
          .forEach(each -> positions.put(each.partition(), new Position(each.offset(), null)));
    }
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    for (QueueSummary queue : target.queues().list()) {
      String group = queue.info().shareGroup();
      String topic = queue.info().topic();
      if (group != null && topics.contains(topic)) {
        var positions = groups.computeIfAbsent(group, _ -> new TreeMap<>());
        target
            .queues()
            .describe(queue.info().name())
            .partitions()
            .forEach(each ->
                positions.put(
                    new TopicPartition(topic, each.partition()),
                    new Position(each.startOffset(), queue)));
      }
    }
    groups.values().forEach(each -> each.keySet().retainAll(partitions));
    groups.values().removeIf(Map::isEmpty);
    return groups;
  }

  private @Nullable String difference(
      SourceGroup group,
      Map<TopicPartition, Position> copy,
      Map<TopicPartition, PartitionState> partitions) {
    List<String> differences = new ArrayList<>();
    Set<String> topics =
        Stream.concat(group.offsets().keySet().stream(), group.unstarted().stream())
            .map(TopicPartition::topic)
            .collect(Collectors.toSet());
    for (var here : copy.entrySet()) {
      QueueSummary queue = here.getValue().queue();
      if ((queue != null) != group.is(GroupType.SHARE)) {
        differences.add("it is a share group on only one side; " + here.getValue().remedy());
      } else if (queue != null && queue.figures().deliveredTotal() > 0) {
        differences.add("it has received records here; " + here.getValue().remedy());
      } else if (queue == null
          ? !group.offsets().containsKey(here.getKey())
          : !topics.contains(here.getKey().topic())) {
        differences.add(onlyHere(here));
      }
    }
    group.unstarted().stream()
        .filter(each -> !copy.containsKey(each))
        .forEach(each -> differences.add(notCopied(each)));
    // Every partition is compared, because that also records its offset for the next check.
    group
        .offsets()
        .forEach((each, offset) ->
            compare(group, requireNonNull(partitions.get(each)), offset.offset(), copy.get(each))
                .ifPresent(differences::add));
    if (promoting && group.hasMembers() && hasWork(group, partitions)) {
      differences.add(
          "it still has members on the source, whose further progress would be lost; stop them, or accept that with --exclude-group");
    }
    return differences.isEmpty() ? null : differences.getFirst();
  }

  private static boolean hasWork(
      SourceGroup group, Map<TopicPartition, PartitionState> partitions) {
    return !group.unstarted().isEmpty()
        || group.offsets().entrySet().stream()
            .anyMatch(each ->
                each.getValue().offset() < requireNonNull(partitions.get(each.getKey())).end());
  }

  private Optional<String> compare(
      SourceGroup group, PartitionState state, long offset, @Nullable Position copy) {
    TopicPartition partition = state.partition();
    KafkaSource.Extent extent = requireNonNull(state.source());
    long expected = Math.min(offset, extent.stable());
    var range =
        seen.computeIfAbsent(group.name(), _ -> new HashMap<>())
            .computeIfAbsent(partition, _ -> new LongSummaryStatistics());
    range.accept(offset);
    range.accept(expected);
    if (copy == null) {
      return Optional.of(notCopied(partition));
    }
    // A queue passes gaps and deleted records by itself.
    boolean matches =
        copy.offset() >= range.getMin()
            && (copy.offset() <= range.getMax()
                || (copy.queue() != null
                    && isGap(partition, Math.max(range.getMax(), extent.start()), copy.offset())));
    return matches
        ? Optional.empty()
        : Optional.of(
            "it continues in %s at offset %d here, but at %d on the source; if it has been used here, %s"
                .formatted(partition, copy.offset(), expected, copy.remedy()));
  }

  private boolean isGap(TopicPartition partition, long from, long to) {
    return from >= to
        || target.countRecords(Cut.of(Map.of(partition, from)), Cut.of(Map.of(partition, to))) == 0;
  }

  private static String notCopied(TopicPartition partition) {
    return "its offset in " + partition + " is not copied; --exclude-group leaves it out";
  }

  private static String onlyHere(Map.Entry<TopicPartition, Position> here) {
    return "it has an offset in %s only here; %s"
        .formatted(here.getKey(), here.getValue().remedy());
  }

  private static String caveat(SourceGroup group) {
    if (group.is(GroupType.STREAMS)) {
      return "its application needs group.protocol=classic here";
    }
    return group.finished() == 0
        ? ""
        : "up to %d records that it has finished with are delivered again"
            .formatted(group.finished());
  }
}
