package dev.funes.client;

import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.record.TimeWindow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's assigned partitions and their positions. Only the consumer's thread uses it.
 * Resolving positions blocks on the cluster.
 */
final class ReadPositions {
  private final Admin admin;
  private final @Nullable String group;
  private SortedMap<TopicPartition, ReadPosition> positions = new TreeMap<>();
  private boolean bounded;
  private boolean waitsForTransaction;
  private String filter = "";
  private TimeWindow times = TimeWindow.ALL;

  ReadPositions(Admin admin, @Nullable String group) {
    this.admin = admin;
    this.group = group;
  }

  void assign(Collection<TopicPartition> partitions) {
    SortedMap<TopicPartition, ReadPosition> assigned = new TreeMap<>();
    for (TopicPartition partition : partitions) {
      ReadPosition known = positions.get(partition);
      ReadPosition position =
          known != null
              ? known
              : new ReadPosition(
                  partition,
                  group == null
                      ? new ReadPosition.Unresolved.At(new LogPosition.Start())
                      : new ReadPosition.Unresolved.Committed());
      position.clearStopOffset();
      assigned.put(partition, position);
    }
    positions = assigned;
    waitsForTransaction = false;
    bounded = false;
  }

  /** Adds a partition that the group has assigned. */
  void add(ReadPosition position) {
    positions.put(position.partition, position);
  }

  void remove(Collection<TopicPartition> partitions) {
    for (TopicPartition partition : partitions) {
      positions.remove(partition);
    }
  }

  Collection<ReadPosition> all() {
    return positions.values();
  }

  Set<TopicPartition> partitions() {
    return Set.copyOf(positions.keySet());
  }

  boolean isEmpty() {
    return positions.isEmpty();
  }

  /** Null when the partition is not assigned. */
  @Nullable ReadPosition find(TopicPartition partition) {
    return positions.get(partition);
  }

  /** Returns a partition's position, or throws IllegalArgumentException if it is not assigned. */
  ReadPosition of(TopicPartition partition) {
    ReadPosition position = positions.get(partition);
    if (position == null) {
      throw new IllegalArgumentException("partition: " + partition + " is not assigned");
    }
    return position;
  }

  /** Looks up the offsets of all unresolved positions. */
  void resolve() {
    if (positions.values().stream().allMatch(ReadPosition::isResolved)) {
      return;
    }
    // Ids before offsets: a re-creation in between then shows as a mismatch at the first fetch.
    List<ReadPosition> unidentified =
        all().stream().filter(each -> !each.isResolved() && each.topicId() == 0).toList();
    Map<String, Long> ids = topicIds(unidentified);
    unidentified.forEach(each -> each.identify(ids.getOrDefault(each.partition.topic(), 0L)));
    resolveCommitted();
    Map<TopicPartition, LogPosition> places = new LinkedHashMap<>();
    for (ReadPosition position : positions.values()) {
      if (position.unresolved() instanceof ReadPosition.Unresolved.At at) {
        places.put(position.partition, at.place());
      }
    }
    admin.listOffsets(places).forEach((partition, listed) -> of(partition).moveTo(listed.offset()));
    for (ReadPosition position : positions.values()) {
      if (!position.isResolved()) {
        throw new FunesException(
            ErrorCode.INTERNAL, "the cluster returned no offset for " + position.partition);
      }
    }
  }

  private Map<String, Long> topicIds(Collection<ReadPosition> of) {
    Map<String, Long> ids = new HashMap<>();
    for (ReadPosition position : of) {
      ids.computeIfAbsent(position.partition.topic(), topic -> admin.topic(topic).topicId());
    }
    return ids;
  }

  /**
   * Handles a position whose topic was deleted and re-created: moves it as the policy says.
   *
   * @throws OffsetOutOfRangeException under {@link OffsetReset#ERROR}
   */
  void topicRecreated(ReadPosition position, OffsetReset policy) {
    position.topicRecreated();
    switch (policy) {
      case START -> position.seek(new LogPosition.Start());
      case END -> position.seek(new LogPosition.End());
      case ERROR ->
          throw OffsetOutOfRangeException.topicRecreated(
              position.partition,
              position.isResolved() ? position.offset() : 0,
              offsetAt(position.partition, new LogPosition.Start()),
              offsetAt(position.partition, new LogPosition.End()));
    }
  }

  private long offsetAt(TopicPartition partition, LogPosition place) {
    ListedOffset listed = admin.listOffsets(Map.of(partition, place)).get(partition);
    return listed == null ? 0 : listed.offset();
  }

  private void resolveCommitted() {
    Set<TopicPartition> wanted = new TreeSet<>();
    for (ReadPosition position : positions.values()) {
      if (position.unresolved() instanceof ReadPosition.Unresolved.Committed) {
        wanted.add(position.partition);
      }
    }
    if (wanted.isEmpty() || group == null) {
      return;
    }
    for (CommittedOffset stored : admin.stableOffsets(group, wanted)) {
      ReadPosition position = find(stored.partition());
      if (position != null && position.unresolved() instanceof ReadPosition.Unresolved.Committed) {
        position.moveTo(stored.offset());
      }
    }
    for (ReadPosition position : positions.values()) {
      if (position.unresolved() instanceof ReadPosition.Unresolved.Committed) {
        position.moveTo(new ReadPosition.Unresolved.At(new LogPosition.Start()));
      }
    }
  }

  Map<TopicPartition, Long> list(LogPosition place) {
    Map<TopicPartition, LogPosition> places = new LinkedHashMap<>();
    positions.keySet().forEach(partition -> places.put(partition, place));
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    admin.listOffsets(places).forEach((at, listed) -> offsets.put(at, listed.offset()));
    return offsets;
  }

  Map<TopicPartition, Long> stopAtEnd(OffsetReset policy) {
    // An offset of a deleted topic may be past the new end, and then no fetch would notice.
    Map<String, Long> ids = topicIds(all());
    for (ReadPosition position : all()) {
      long id = ids.getOrDefault(position.partition.topic(), 0L);
      if (position.topicId() != 0 && position.topicId() != id) {
        topicRecreated(position, policy);
      }
      position.identify(id);
    }
    Map<TopicPartition, Long> ends = admin.end(positions.keySet()).offsets();
    ends.forEach((partition, end) -> of(partition).stopAt(end));
    bounded = true;
    return ends;
  }

  /** Sets exclusive stop offsets for these partitions, and makes the read bounded. */
  void stopAt(Map<TopicPartition, Long> offsets) {
    offsets.forEach((partition, offset) -> of(partition).stopAt(offset));
    bounded = true;
  }

  /** Sets the filter that the nodes apply. An empty one matches all records. */
  void filter(String expression) {
    filter = expression;
  }

  /** Lets the nodes skip records outside these times. They may still return some. */
  void prefer(TimeWindow window) {
    times = window;
  }

  boolean isAtEnd() {
    return bounded && positions.values().stream().allMatch(ReadPosition::isAtStop);
  }

  List<CommittedOffset> toCommit() {
    return positions.values().stream()
        .filter(ReadPosition::isResolved)
        .map(ReadPosition::toCommit)
        .toList();
  }

  /** These offsets as they are sent in a commit, each with the id of the topic that was read. */
  List<StoredOffset> withTopicIds(Collection<CommittedOffset> offsets) {
    List<StoredOffset> messages = new ArrayList<>();
    for (CommittedOffset offset : offsets) {
      ReadPosition position = find(offset.partition());
      long topicId = position == null ? 0 : position.topicId();
      messages.add(ToProto.stored(offset).toBuilder().setExpectedTopicId(topicId).build());
    }
    return messages;
  }

  /** Returns the partitions that have not reached their stop offsets. */
  List<TopicPartition> unread() {
    return positions.values().stream()
        .filter(position -> !position.isAtStop())
        .map(position -> position.partition)
        .toList();
  }

  /** Returns true if the partition is assigned and has not reached its stop offset. */
  boolean isUnread(TopicPartition partition) {
    ReadPosition position = positions.get(partition);
    return position != null && !position.isAtStop();
  }

  /** If an open transaction has ended a fetch before its stop, the next one waits on the node. */
  void endReached(ReadPosition position, FetchResponse response) {
    waitsForTransaction |= response.hasStableOffset() && !position.isAtStop();
  }

  boolean isBounded() {
    return bounded;
  }

  /** Builds a request that fetches these partitions from their positions. */
  FetchRequest request(List<TopicPartition> partitions, ClientConfig config) {
    FetchRequest.Builder request =
        FetchRequest.newBuilder()
            .setFollow(!bounded || waitsForTransaction)
            .setResponseBytesMax(config.fetchResponseBytesMax())
            .setIsolation(PositionCalls.message(config.isolation()))
            .setFilter(filter)
            .setFormat(
                filter.isEmpty()
                    ? FetchFormat.FETCH_FORMAT_BATCHES
                    : FetchFormat.FETCH_FORMAT_RECORDS);
    if (!times.isAll()) {
      request
          .getTimesBuilder()
          .setFromMillis(times.fromMillis())
          .setUntilMillis(times.untilMillis());
    }
    for (TopicPartition each : partitions) {
      ReadPosition position = of(each);
      var partition =
          request
              .addPartitionsBuilder()
              .setTopic(each.topic())
              .setPartition(each.partition())
              .setTopicId(position.topicId())
              .setOffset(position.offset());
      if (bounded) {
        partition.setUntilOffset(position.stopAt());
      }
    }
    return request.build();
  }
}
