package dev.funes.client;

import dev.funes.proto.v1.AccessCopyProgressRequest;
import dev.funes.proto.v1.CopyProgress;
import dev.funes.proto.v1.MirrorServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The progress of a copy that the cluster stores apart from the copied records, which retention or
 * compaction may remove. It is written when a run begins to write and when it ends. Only the copy's
 * thread uses it.
 */
final class CopyCheckpoint {
  private final UnaryCalls calls;
  private final CopyTopics topics;
  private final AccessCopyProgressRequest request;
  private CopyProgress stored;
  private boolean hasBegun;

  /** Reads it, and throws FunesException if it belongs to other source topics. */
  CopyCheckpoint(UnaryCalls calls, TopicInfo target, String id, CopyTopics topics) {
    this.calls = calls;
    this.topics = topics;
    this.request =
        AccessCopyProgressRequest.newBuilder()
            .setTopic(target.name())
            .setTopicId(target.topicId())
            .setCopyId(id)
            .build();
    this.stored = call(request);
    stored.getSourcesList().stream()
        .filter(source -> source.getTopicId() != 0)
        .forEach(source -> topics.checkSources(Map.of(source.getTopic(), source.getTopicId())));
    topics.checkPartitionCount(stored.getEndOffsetsCount());
  }

  /**
   * The end offset of a target partition at the stored point; empty if the copy does not use it, or
   * is new.
   */
  OptionalLong end(int partition) {
    return partition < stored.getEndOffsetsCount()
        ? OptionalLong.of(stored.getEndOffsets(partition))
        : OptionalLong.empty();
  }

  /** True if a run may have written after the stored point. */
  boolean isIncomplete() {
    return stored.getRunning();
  }

  /** The source offsets below which all records had been copied at the stored point. */
  Map<TopicPartition, Long> position() {
    Map<TopicPartition, Long> position = new HashMap<>();
    for (CopyProgress.Source source : stored.getSourcesList()) {
      source
          .getNextOffsetsMap()
          .forEach((partition, next) ->
              position.put(new TopicPartition(source.getTopic(), partition), next));
    }
    return position;
  }

  /** Call it before each write, with the lanes as they were opened. */
  void begin(List<CopyLane> lanes) {
    if (!hasBegun) {
      CopyProgress.Builder running = stored.toBuilder().setRunning(true);
      store(stored.getEndOffsetsCount() > 0 ? running : running.addAllEndOffsets(ends(lanes)));
      hasBegun = true;
    }
  }

  /** Call it once all records below the position are in the target. */
  void finish(List<CopyLane> lanes, Map<TopicPartition, Long> position) {
    if (!hasBegun) {
      return;
    }
    Map<TopicPartition, Long> all = position();
    position.forEach((source, next) -> all.merge(source, next, Math::max));
    Map<String, CopyProgress.Source.Builder> sources = new TreeMap<>();
    all.forEach((source, next) ->
        sources
            .computeIfAbsent(
                source.topic(),
                topic ->
                    CopyProgress.Source.newBuilder()
                        .setTopic(topic)
                        .setTopicId(topics.sourceIds().getOrDefault(topic, 0L)))
            .putNextOffsets(source.partition(), next));
    CopyProgress.Builder finished = CopyProgress.newBuilder().addAllEndOffsets(ends(lanes));
    sources.values().forEach(finished::addSources);
    store(finished);
    hasBegun = false;
  }

  private static List<Long> ends(List<CopyLane> lanes) {
    return lanes.stream().map(CopyLane::end).toList();
  }

  private void store(CopyProgress.Builder progress) {
    stored = progress.build();
    var unused = call(request.toBuilder().setProgress(stored).build());
  }

  /**
   * During an upgrade, and beyond the size limit, the headers of the copied records are all there
   * is.
   */
  private CopyProgress call(AccessCopyProgressRequest message) {
    var result =
        calls.execute(
            MirrorServiceGrpc.getAccessCopyProgressMethod(), message, /* repeatable= */ true);
    return result.failedWith(ErrorCode.INVALID_ARGUMENT)
        ? CopyProgress.getDefaultInstance()
        : result.get().getProgress();
  }
}
