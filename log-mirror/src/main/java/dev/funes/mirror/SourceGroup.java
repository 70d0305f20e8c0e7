package dev.funes.mirror;

import dev.funes.client.CommittedOffset;
import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.jspecify.annotations.Nullable;

/**
 * Where a group of any type continues on the source.
 *
 * @param offsets {@link #END} for a share group that has no work left
 * @param unstarted the partitions in which a share group has no start offset yet
 * @param finished how many records after its start offsets a share group has finished with. Kafka
 *     does not say which they are
 * @param failure why the offsets cannot be read, or null
 */
record SourceGroup(
    GroupListing listing,
    Map<TopicPartition, OffsetAndMetadata> offsets,
    Set<TopicPartition> unstarted,
    long finished,
    @Nullable String failure) {
  static final long END = Long.MAX_VALUE;

  private static final int GROUPS_PER_REQUEST = 100;

  String name() {
    return listing.groupId();
  }

  boolean is(GroupType type) {
    return listing.type().equals(Optional.of(type));
  }

  boolean hasMembers() {
    return listing
        .groupState()
        .filter(state -> state != GroupState.EMPTY && state != GroupState.DEAD)
        .isPresent();
  }

  /**
   * Returns the groups that read any of these partitions, or that cannot be read.
   *
   * @param stable true to wait for transactions that commit offsets
   */
  static List<SourceGroup> readAll(
      MirrorScope scope, Map<TopicPartition, PartitionState> partitions, boolean stable) {
    KafkaSource source = scope.source();
    List<SourceGroup> groups = new ArrayList<>();
    List<GroupListing> committing = new ArrayList<>();
    for (GroupListing each : source.get(source.admin().listGroups().all())) {
      if (scope.excludedGroups().test(each.groupId())) {
        groups.add(failed(each, "it is excluded"));
      } else if (each.type().equals(Optional.of(GroupType.SHARE))) {
        groups.add(readShareGroup(source, each, partitions));
      } else {
        committing.add(each);
      }
    }
    committing.stream()
        .gather(Gatherers.windowFixed(GROUPS_PER_REQUEST))
        .forEach(some -> groups.addAll(readCommitted(source, some, partitions.keySet(), stable)));
    groups.removeIf(
        each -> each.failure == null && each.offsets.isEmpty() && each.unstarted.isEmpty());
    return groups;
  }

  private static List<SourceGroup> readCommitted(
      KafkaSource source,
      List<GroupListing> listings,
      Set<TopicPartition> partitions,
      boolean stable) {
    var result =
        source
            .admin()
            .listConsumerGroupOffsets(
                listings.stream()
                    .map(GroupListing::groupId)
                    .distinct()
                    .collect(Collectors.toMap(id -> id, _ -> new ListConsumerGroupOffsetsSpec())),
                new ListConsumerGroupOffsetsOptions().requireStable(stable));
    List<SourceGroup> groups = new ArrayList<>();
    for (GroupListing each : listings) {
      try {
        groups.add(
            ofCommitted(
                each,
                source.get(result.partitionsToOffsetAndMetadata(each.groupId())),
                partitions));
      } catch (MirrorException e) {
        groups.add(failed(each, String.valueOf(e.getMessage())));
      }
    }
    return groups;
  }

  static SourceGroup ofCommitted(
      GroupListing listing,
      Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> committed,
      Set<TopicPartition> partitions) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new TreeMap<>();
    committed.forEach((original, offset) -> {
      TopicPartition partition = KafkaSource.fromKafka(original);
      if (offset != null && partitions.contains(partition)) {
        offsets.put(partition, offset);
      }
    });
    return new SourceGroup(listing, offsets, Set.of(), 0, null);
  }

  private static SourceGroup readShareGroup(
      KafkaSource source, GroupListing listing, Map<TopicPartition, PartitionState> partitions) {
    String name = listing.groupId();
    try {
      var result =
          source.admin().listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()));
      return ofStartOffsets(listing, source.get(result.partitionsToOffsetInfo(name)), partitions);
    } catch (MirrorException e) {
      return failed(listing, String.valueOf(e.getMessage()));
    }
  }

  static SourceGroup ofStartOffsets(
      GroupListing listing,
      Map<org.apache.kafka.common.TopicPartition, SharePartitionOffsetInfo> starts,
      Map<TopicPartition, PartitionState> partitions) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new TreeMap<>();
    long finished = 0;
    for (var entry : starts.entrySet()) {
      PartitionState state = partitions.get(KafkaSource.fromKafka(entry.getKey()));
      SharePartitionOffsetInfo start = entry.getValue();
      if (state == null || start == null) {
        continue;
      }
      if (start.lag().equals(Optional.of(0L))) {
        // Kafka's stored start offset can trail the last acknowledgements.
        offsets.put(state.partition(), new OffsetAndMetadata(END));
      } else {
        offsets.put(state.partition(), new OffsetAndMetadata(start.startOffset()));
        finished +=
            start.lag().map(lag -> Math.max(0, state.end() - start.startOffset() - lag)).orElse(0L);
      }
    }
    // Kafka does not list the partitions that were added since the group last ran.
    Set<String> topics =
        starts.keySet().stream().map(each -> each.topic()).collect(Collectors.toSet());
    Set<TopicPartition> unstarted =
        partitions.keySet().stream()
            .filter(each -> topics.contains(each.topic()) && !offsets.containsKey(each))
            .collect(Collectors.toCollection(TreeSet::new));
    return new SourceGroup(listing, offsets, unstarted, finished, null);
  }

  private static SourceGroup failed(GroupListing listing, String reason) {
    return new SourceGroup(listing, Map.of(), Set.of(), 0, reason);
  }

  /** Returns the offsets, each limited to the end of its copy. */
  List<CommittedOffset> within(ToLongFunction<TopicPartition> ends) {
    return offsets.entrySet().stream()
        .map(each ->
            new CommittedOffset(
                each.getKey(),
                Math.min(each.getValue().offset(), ends.applyAsLong(each.getKey())),
                null,
                each.getValue().metadata(),
                0))
        .toList();
  }
}
