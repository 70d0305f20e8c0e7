package dev.funes.client;

import dev.funes.proto.v1.AddPartitionsRequest;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.AlterTopicResponse;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.proto.v1.CreateTopicResponse;
import dev.funes.proto.v1.DeleteTopicRequest;
import dev.funes.proto.v1.DeleteTopicResponse;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.ListTopicsRequest;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.TrimPosition;
import dev.funes.proto.v1.TrimTopicRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The {@link Admin} requests for topics. Thread-safe; calls block. */
final class TopicCalls {

  private final UnaryCalls calls;

  TopicCalls(UnaryCalls calls) {
    this.calls = calls;
  }

  TopicInfo create(
      String name,
      int partitionCount,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local,
      Deduplication deduplication) {
    CreateTopicRequest.Builder request =
        CreateTopicRequest.newBuilder()
            .setName(name)
            .setPartitionCount(partitionCount)
            .setSettings(ToProto.settings(settings));
    if (!cleanup.equals(CleanupSettings.DEFAULTS)) {
      request.setCleanup(CleanupMessages.toProto(cleanup));
    }
    if (!schema.equals(TopicSchema.NONE) && !schema.equals(TopicSchema.UNCHANGED)) {
      request.setSchema(SchemaMessages.toProto(schema));
    }
    if (!local.equals(LocalRetention.DEFAULTS)) {
      request.setLocalRetention(local.toProto());
    }
    if (!deduplication.equals(Deduplication.DEFAULTS)) {
      request.setDeduplication(deduplication.message);
    }
    UnaryCalls.Result<CreateTopicResponse> result =
        calls.execute(TopicServiceGrpc.getCreateTopicMethod(), request.build(), true);
    if (result.value() != null) {
      return FromProto.topic(result.value().getTopic());
    }
    if (result.failedWith(ErrorCode.TOPIC_EXISTS) && result.maybeRepeated()) {
      // An earlier attempt, whose response was lost, probably created it.
      TopicInfo existing = find(name).topic();
      if (existing.partitionCount() == partitionCount
          && request.getSchema().getSubject().equals(existing.schema().subject())
          && (cleanup.policy() == null || cleanup.policy() == existing.cleanup().policy())) {
        return existing;
      }
    }
    throw result.exception();
  }

  List<TopicInfo> list() {
    return calls
        .call(TopicServiceGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance())
        .getTopicsList()
        .stream()
        .map(FromProto::topic)
        .toList();
  }

  TopicDescription describe(String name) {
    return describe(name, false);
  }

  /** Returns a topic and its placement from one node's state. Offsets and sizes may be missing. */
  TopicDescription find(String name) {
    return describe(name, true);
  }

  private TopicDescription describe(String name, boolean local) {
    return FromProto.description(
        calls.call(
            TopicServiceGrpc.getDescribeTopicMethod(),
            DescribeTopicRequest.newBuilder().setName(name).setLocal(local).build()));
  }

  TopicInfo alter(
      String name,
      TopicSettings settings,
      CleanupSettings cleanup,
      TopicSchema schema,
      LocalRetention local,
      Deduplication deduplication,
      boolean allowDataLoss) {
    AlterTopicRequest.Builder request =
        AlterTopicRequest.newBuilder()
            .setName(name)
            .setAllowDataLoss(allowDataLoss)
            .setSettings(ToProto.settings(settings));
    if (!cleanup.equals(CleanupSettings.DEFAULTS)) {
      request.setCleanup(CleanupMessages.toProto(cleanup));
    }
    if (!schema.equals(TopicSchema.UNCHANGED)) {
      request.setSchema(SchemaMessages.toProto(schema));
    }
    if (!local.equals(LocalRetention.DEFAULTS)) {
      request.setLocalRetention(local.toProto());
    }
    if (!deduplication.equals(Deduplication.DEFAULTS)) {
      request.setDeduplication(deduplication.message);
    }
    return FromProto.topic(
        calls.call(TopicServiceGrpc.getAlterTopicMethod(), request.build()).getTopic());
  }

  TopicInfo alterConfigs(
      String name, Map<String, String> set, Collection<String> delete, boolean allowDataLoss) {
    return FromProto.topic(
        calls
            .call(
                TopicServiceGrpc.getAlterTopicConfigsMethod(),
                configChanges(name, set, delete).toBuilder()
                    .setAllowDataLoss(allowDataLoss)
                    .build())
            .getTopic());
  }

  static AlterTopicConfigsRequest configChanges(
      String name, Map<String, String> set, Collection<String> delete) {
    AlterTopicConfigsRequest.Builder request = AlterTopicConfigsRequest.newBuilder().setName(name);
    set.forEach((key, value) -> request.addChangesBuilder().setName(key).setSet(value));
    delete.forEach(key -> request.addChangesBuilder().setName(key));
    return request.build();
  }

  TopicInfo addPartitions(String name, int partitionCount, long mirrorTopicId) {
    UnaryCalls.Result<AlterTopicResponse> result =
        calls.execute(
            TopicServiceGrpc.getAddPartitionsMethod(),
            AddPartitionsRequest.newBuilder()
                .setMirrorTopicId(mirrorTopicId)
                .setName(name)
                .setPartitionCount(partitionCount)
                .build(),
            true);
    if (result.value() != null) {
      return FromProto.topic(result.value().getTopic());
    }
    if (result.failedWith(ErrorCode.INVALID_ARGUMENT) && result.maybeRepeated()) {
      // An earlier attempt, whose response was lost, may have added them.
      TopicInfo existing = find(name).topic();
      if (existing.partitionCount() == partitionCount) {
        return existing;
      }
    }
    throw result.exception();
  }

  List<TrimmedPartition> trim(String name, LogPosition before, boolean dryRun) {
    return trim(TrimTopicRequest.newBuilder().setAllBefore(position(before)), name, dryRun);
  }

  List<TrimmedPartition> trim(String name, Map<Integer, LogPosition> before, boolean dryRun) {
    return before.isEmpty() ? List.of() : trim(trims(before), name, dryRun);
  }

  static TrimTopicRequest.Builder trims(Map<Integer, LogPosition> before) {
    TrimTopicRequest.Builder request = TrimTopicRequest.newBuilder();
    before.forEach((partition, position) ->
        request.addPartitionsBuilder().setPartition(partition).setBefore(position(position)));
    return request;
  }

  private List<TrimmedPartition> trim(
      TrimTopicRequest.Builder request, String name, boolean dryRun) {
    return calls
        .call(
            TopicServiceGrpc.getTrimTopicMethod(), request.setName(name).setDryRun(dryRun).build())
        .getPartitionsList()
        .stream()
        .map(each ->
            new TrimmedPartition(
                each.getPartition(),
                each.getPreviousStartOffset(),
                each.getLogStartOffset(),
                each.getEndOffset()))
        .toList();
  }

  private static TrimPosition.Builder position(LogPosition position) {
    TrimPosition.Builder message = TrimPosition.newBuilder();
    if (position instanceof LogPosition.Start) {
      return message.setOffset(0);
    } else if (position instanceof LogPosition.End) {
      return message.setEnd(true);
    } else if (position instanceof LogPosition.At at) {
      return message.setOffset(at.offset());
    } else if (position instanceof LogPosition.Timestamp time) {
      return message.setTimestampMillis(time.millis());
    } else {
      throw new IllegalArgumentException("unknown position: " + position);
    }
  }

  void delete(String name, boolean force) {
    UnaryCalls.Result<DeleteTopicResponse> result =
        calls.execute(
            TopicServiceGrpc.getDeleteTopicMethod(),
            DeleteTopicRequest.newBuilder().setName(name).setForce(force).build(),
            true);
    boolean deletedBefore =
        // by an earlier attempt
        result.failedWith(ErrorCode.UNKNOWN_TOPIC) && result.maybeRepeated();
    if (result.value() == null && !deletedBefore) {
      throw result.exception();
    }
  }
}
