package dev.funes.http.admin;

import dev.funes.cluster.TopicConfig;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.Partition;
import dev.funes.proto.v1.Topic;
import dev.funes.proto.v1.TopicActivity;
import dev.funes.proto.v1.TopicLag;
import dev.funes.proto.v1.TopicSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The responses of {@code topics.yaml}. */
final class TopicResponses {
  private TopicResponses() {}

  record Page(int total, @Nullable Long sampleTimeMillis, boolean stale, List<Summary> topics) {}

  record Summary(
      String name,
      long id,
      int partitionCount,
      @Nullable String cleanupPolicy,
      @Nullable Long sizeBytes,
      @Nullable Long remoteBytes,
      @Nullable Long recordCount,
      @Nullable RatesJson rates,
      List<Group> groups) {
    static Summary of(
        String name,
        long id,
        int partitionCount,
        @Nullable String cleanupPolicy,
        VisibleActivity sample,
        List<Group> groups) {
      TopicActivity sampled = sample.topic(name);
      return new Summary(
          name,
          id,
          partitionCount,
          cleanupPolicy,
          ApiValues.when(sampled.hasSizeBytes(), sampled.getSizeBytes()),
          ApiValues.when(sampled.hasRemoteBytes(), sampled.getRemoteBytes()),
          ApiValues.when(sampled.hasRecordCount(), sampled.getRecordCount()),
          RatesJson.when(sampled.hasRates(), sampled.getRates()),
          groups);
    }
  }

  record Details(
      String name,
      long id,
      int partitionCount,
      @Nullable String cleanupPolicy,
      @Nullable Long sizeBytes,
      @Nullable Long remoteBytes,
      @Nullable Long recordCount,
      @Nullable RatesJson rates,
      List<Group> groups,
      long leaderlessPartitionCount,
      List<Config> configs,
      @Nullable Schema schema,
      @Nullable String keySubject,
      @Nullable String valueSubject) {
    /** Prefers the current totals to the sampled ones, if all partitions are known. */
    static Details of(
        Summary topic, List<PartitionRow> partitions, List<Config> configs, Topic described) {
      boolean isComplete =
          !partitions.isEmpty() && partitions.stream().allMatch(each -> each.endOffset() != null);
      return new Details(
          topic.name(),
          topic.id(),
          topic.partitionCount(),
          topic.cleanupPolicy(),
          isComplete ? ApiValues.sum(partitions, PartitionRow::sizeBytes) : topic.sizeBytes(),
          isComplete ? ApiValues.sum(partitions, PartitionRow::remoteBytes) : topic.remoteBytes(),
          isComplete ? ApiValues.sum(partitions, PartitionRow::recordCount) : topic.recordCount(),
          topic.rates(),
          topic.groups(),
          partitions.stream().filter(each -> each.leader() == null).count(),
          configs,
          described.hasSchema() ? Schema.of(described.getSchema()) : null,
          ApiValues.when(!described.getKeySubject().isEmpty(), described.getKeySubject()),
          ApiValues.when(!described.getValueSubject().isEmpty(), described.getValueSubject()));
    }
  }

  record Schema(String subject, String mode) {
    static Schema of(TopicSchema schema) {
      return new Schema(schema.getSubject(), ApiValues.name(schema.getMode()));
    }
  }

  record Group(
      String group,
      String state,
      int memberCount,
      @Nullable Long lagRecords,
      @Nullable Long lagMillis,
      @Nullable Double recordsPerSecond) {
    /** Returns the sampled lag of these groups by topic, the largest first. */
    static Map<String, List<Group>> byTopic(List<GroupActivity> groups) {
      Map<String, List<Group>> byTopic = new HashMap<>();
      for (GroupActivity group : groups) {
        for (TopicLag lag : group.getTopicsList()) {
          byTopic
              .computeIfAbsent(lag.getTopic(), _ -> new ArrayList<>())
              .add(
                  new Group(
                      group.getGroup(),
                      ApiValues.name(group.getState()),
                      group.getMemberCount(),
                      ApiValues.when(lag.hasLagRecords(), lag.getLagRecords()),
                      ApiValues.when(lag.hasLagMillis(), lag.getLagMillis()),
                      ApiValues.when(lag.hasRecordsPerSecond(), lag.getRecordsPerSecond())));
        }
      }
      Comparator<Group> order = ListQuery.key(Group::lagRecords).comparator(true);
      byTopic.values().forEach(each -> each.sort(order));
      return byTopic;
    }
  }

  record Config(
      String name,
      @Nullable String value,
      @Nullable String defaultValue,
      boolean explicit,
      String description) {
    static List<Config> of(Map<String, String> explicit) {
      return Stream.of(TopicConfig.values())
          .filter(config ->
              config.brokerKey() != null
                  || config.isOwnSetting()
                  || explicit.containsKey(config.key()))
          .map(config -> of(config, explicit))
          .sorted(Comparator.comparing(Config::name))
          .toList();
    }

    private static Config of(TopicConfig config, Map<String, String> explicit) {
      String value = explicit.get(config.key());
      String defaultValue = config.defaultValue(explicit);
      return new Config(
          config.key(),
          value == null ? defaultValue : value,
          defaultValue,
          value != null,
          config.description());
    }
  }

  record PartitionPage(int total, List<PartitionRow> partitions) {}

  record PartitionRow(
      int partition,
      int raftGroup,
      @Nullable Integer leader,
      List<Integer> replicas,
      @Nullable Long startOffset,
      @Nullable Long endOffset,
      @Nullable Long recordCount,
      @Nullable Long sizeBytes,
      @Nullable Long localStartOffset,
      @Nullable Long remoteBytes) {
    static PartitionRow of(Partition partition) {
      boolean isKnown = partition.hasEndOffset();
      return new PartitionRow(
          partition.getPartition(),
          partition.getRaftGroup(),
          ApiValues.when(partition.hasLeader(), partition.getLeader().getNodeId()),
          partition.getReplicasList().stream().map(NodeAddress::getNodeId).toList(),
          ApiValues.when(isKnown, partition.getLogStartOffset()),
          ApiValues.when(isKnown, partition.getEndOffset()),
          ApiValues.when(
              isKnown,
              partition.hasRecordCount()
                  ? partition.getRecordCount()
                  : partition.getEndOffset() - partition.getLogStartOffset()),
          ApiValues.when(isKnown, partition.getSizeBytes()),
          ApiValues.when(
              isKnown, Math.max(partition.getLocalStartOffset(), partition.getLogStartOffset())),
          ApiValues.when(isKnown, partition.getRemoteBytes()));
    }
  }
}
