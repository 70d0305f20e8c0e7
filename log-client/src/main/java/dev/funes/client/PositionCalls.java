package dev.funes.client;

import dev.funes.proto.v1.ListOffsetsPartition;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.ListedOffset.OutcomeCase;
import dev.funes.proto.v1.LogServiceGrpc;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Resolves log positions to offsets. Thread-safe; calls block. */
final class PositionCalls {
  private final UnaryCalls calls;
  private final TopicCalls topics;
  private final Isolation isolation;

  PositionCalls(UnaryCalls calls, TopicCalls topics, Isolation isolation) {
    this.isolation = isolation;
    this.calls = calls;
    this.topics = topics;
  }

  SortedMap<TopicPartition, ListedOffset> list(Map<TopicPartition, LogPosition> positions) {
    SortedMap<TopicPartition, ListedOffset> offsets = new TreeMap<>();
    for (dev.funes.proto.v1.ListedOffset listed :
        lookUp(ToProto.listOffsets(positions).toBuilder())) {
      offsets.put(
          partition(listed),
          new ListedOffset(
              listed.getOffset(),
              listed.hasTimestampMillis() ? listed.getTimestampMillis() : null));
    }
    return offsets;
  }

  Set<TopicPartition> partitions(Collection<String> names) {
    Set<TopicPartition> partitions = new TreeSet<>();
    for (String topic : names) {
      int count = topics.find(topic).topic().partitionCount();
      for (int partition = 0; partition < count; partition++) {
        partitions.add(new TopicPartition(topic, partition));
      }
    }
    return partitions;
  }

  /** Moves each offset of a cut back by a number of records, but not out of the log. */
  Cut before(Cut cut, long records) {
    if (records < 0) {
      throw new IllegalArgumentException("records: " + records + " is less than 0");
    }
    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
    cut.offsets()
        .forEach((partition, offset) ->
            add(request, partition).setOffset(Math.max(0, offset - records)).setShiftFrom(offset));
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    lookUp(request).forEach(listed -> offsets.put(partition(listed), listed.getOffset()));
    return new Cut(offsets);
  }

  /** Counts the records between two cuts, in the partitions of the first. */
  long count(Cut from, Cut to) {
    ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
    from.offsets()
        .forEach((partition, offset) -> {
          if (offset < to.offset(partition)) {
            add(request, partition).setOffset(offset).setCountUntil(to.offset(partition));
          }
        });
    return lookUp(request).stream().mapToLong(dev.funes.proto.v1.ListedOffset::getRecords).sum();
  }

  static dev.funes.proto.v1.Isolation message(Isolation isolation) {
    return switch (isolation) {
      case READ_COMMITTED -> dev.funes.proto.v1.Isolation.ISOLATION_READ_COMMITTED;
      case READ_UNCOMMITTED -> dev.funes.proto.v1.Isolation.ISOLATION_READ_UNCOMMITTED;
    };
  }

  private static ListOffsetsPartition.Builder add(
      ListOffsetsRequest.Builder request, TopicPartition partition) {
    return request
        .addPartitionsBuilder()
        .setTopic(partition.topic())
        .setPartition(partition.partition());
  }

  private static TopicPartition partition(dev.funes.proto.v1.ListedOffset listed) {
    return new TopicPartition(listed.getTopic(), listed.getPartition());
  }

  /** Throws the first error of a partition. */
  private List<dev.funes.proto.v1.ListedOffset> lookUp(ListOffsetsRequest.Builder request) {
    if (request.getPartitionsCount() == 0) {
      return List.of();
    }
    request.getPartitionsBuilderList().forEach(each -> each.setIsolation(message(isolation)));
    List<dev.funes.proto.v1.ListedOffset> results = untilSettled(request.build());
    for (dev.funes.proto.v1.ListedOffset listed : results) {
      if (listed.getOutcomeCase() == OutcomeCase.ERROR) {
        throw CallFailure.of(listed.getError()).exception();
      }
    }
    return results;
  }

  private List<dev.funes.proto.v1.ListedOffset> untilSettled(ListOffsetsRequest request) {
    return calls
        .callUntil(
            LogServiceGrpc.getListOffsetsMethod(),
            request,
            response ->
                response.getOffsetsList().stream()
                    .filter(listed -> listed.getOutcomeCase() == OutcomeCase.ERROR)
                    .map(listed -> CallFailure.of(listed.getError()))
                    .filter(CallFailure::isTransient)
                    .findFirst())
        .getOffsetsList();
  }
}
