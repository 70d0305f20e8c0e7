package dev.funes.kafka.group;

import dev.funes.broker.Authorizer;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchOffsetsResponse;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.security.Operation;
import dev.funes.security.ResourceType;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * Handles OffsetFetch. A group or partition that a request repeats is returned once, so that a
 * small request cannot multiply the stored metadata into a huge response.
 */
final class OffsetFetches {
  private static final long NO_OFFSET = -1;

  private final OffsetApi offsets;
  private final Authorizer authorizer;

  OffsetFetches(OffsetApi offsets, Authorizer authorizer) {
    this.authorizer = authorizer;
    this.offsets = offsets;
  }

  CompletableFuture<OffsetFetchResponseData> fetch(
      KafkaRequest request, OffsetFetchRequestData data) {
    Map<String, OffsetFetchRequestGroup> groups = new LinkedHashMap<>();
    boolean single = request.version() < OffsetFetchRequest.BATCH_MIN_VERSION;
    for (OffsetFetchRequestGroup group : single ? List.of(onlyGroup(data)) : data.groups()) {
      groups.putIfAbsent(group.groupId(), group);
    }
    return CoordinatorCalls.each(
            List.copyOf(groups.values()), group -> fetch(request, group, data.requireStable()))
        .thenApply(
            results -> new OffsetFetchResponse.Builder(results).build(request.version()).data());
  }

  private static OffsetFetchRequestGroup onlyGroup(OffsetFetchRequestData data) {
    return new OffsetFetchRequestGroup()
        .setGroupId(data.groupId())
        .setTopics(
            data.topics() == null
                ? null
                : data.topics().stream()
                    .map(topic ->
                        new OffsetFetchRequestTopics()
                            .setName(topic.name())
                            .setPartitionIndexes(topic.partitionIndexes()))
                    .toList());
  }

  private CompletableFuture<OffsetFetchResponseGroup> fetch(
      KafkaRequest request, OffsetFetchRequestGroup group, boolean requireStable) {
    FetchOffsetsRequest all = FetchOffsetsRequest.newBuilder().setGroup(group.groupId()).build();
    List<String> topics =
        group.topics() == null
            ? List.of()
            : group.topics().stream().map(OffsetFetchRequestTopics::name).toList();
    return CoordinatorCalls.call(
        request,
        context ->
            offsets
                .fetch(context, all)
                .thenCompose(found ->
                    authorizer
                        .denied(context, Operation.DESCRIBE, ResourceType.TOPIC, topics)
                        .thenApply(denied ->
                            response(
                                group,
                                Stream.concat(
                                        found.getOffsetsList().stream(),
                                        found.getNegativeList().stream())
                                    .toList(),
                                requireStable ? pending(found) : Set.of(),
                                denied))),
        error ->
            OffsetFetchResponse.groupError(group, KafkaErrors.ofGroup(error), request.version()));
  }

  /** The partitions for which an open transaction has an offset. */
  private static Set<NamedPartition> pending(FetchOffsetsResponse found) {
    Set<NamedPartition> partitions = new LinkedHashSet<>();
    found
        .getPendingList()
        .forEach(each -> partitions.add(new NamedPartition(each.getTopic(), each.getPartition())));
    return partitions;
  }

  private static OffsetFetchResponseGroup response(
      OffsetFetchRequestGroup group,
      List<StoredOffset> found,
      Set<NamedPartition> unstable,
      Set<String> denied) {
    Map<NamedPartition, StoredOffset> committed = new LinkedHashMap<>();
    found.forEach(
        each -> committed.put(new NamedPartition(each.getTopic(), each.getPartition()), each));
    Collection<NamedPartition> partitions =
        group.topics() == null
            ? Stream.concat(committed.keySet().stream(), unstable.stream()).distinct().toList()
            : requested(group);
    Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
    for (NamedPartition partition : partitions) {
      Errors error = Errors.NONE;
      if (denied.contains(partition.topic())) {
        error = Errors.TOPIC_AUTHORIZATION_FAILED;
      } else if (unstable.contains(partition)) {
        error = Errors.UNSTABLE_OFFSET_COMMIT;
      }
      StoredOffset offset = error == Errors.NONE ? committed.get(partition) : null;
      topics
          .computeIfAbsent(partition.topic(), name -> new OffsetFetchResponseTopics().setName(name))
          .partitions()
          .add(
              new OffsetFetchResponsePartitions()
                  .setPartitionIndex(partition.partition())
                  .setErrorCode(error.code())
                  .setCommittedOffset(offset == null ? NO_OFFSET : offset.getOffset())
                  .setCommittedLeaderEpoch(
                      offset == null || !offset.hasLeaderEpoch() ? -1 : offset.getLeaderEpoch())
                  .setMetadata(offset == null ? "" : offset.getMetadata()));
    }
    return new OffsetFetchResponseGroup()
        .setGroupId(group.groupId())
        .setTopics(List.copyOf(topics.values()));
  }

  private static Set<NamedPartition> requested(OffsetFetchRequestGroup group) {
    Set<NamedPartition> partitions = new LinkedHashSet<>();
    for (var topic : group.topics()) {
      topic
          .partitionIndexes()
          .forEach(index -> partitions.add(new NamedPartition(topic.name(), index)));
    }
    return partitions;
  }
}
