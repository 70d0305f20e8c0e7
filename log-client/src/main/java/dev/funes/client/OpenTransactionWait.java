package dev.funes.client;

import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Waits for the transactions that hide records from a read with an end. Thread-safe; calls block.
 *
 * @param isolation with READ_UNCOMMITTED, nothing is hidden
 */
record OpenTransactionWait(
    UnaryCalls calls,
    TopicCalls topics,
    Isolation isolation,
    Duration timeout,
    WaitListener listener) {
  /** The field of the failure. */
  private static final String FIELD = "transaction";

  private static final long PAUSE_MILLIS = 25;

  /** Resolves a position like {@link PositionCalls#list}, as if no transaction had been open. */
  Cut cut(Collection<TopicPartition> partitions, LogPosition position) {
    if (position instanceof LogPosition.Start) {
      return new Cut(offsets(isolation, partitions, position));
    }
    SortedMap<TopicPartition, Long> written =
        offsets(Isolation.READ_UNCOMMITTED, partitions, new LogPosition.End());
    SortedMap<TopicPartition, ListedOffset> found = list(isolation, partitions, position);
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    SortedMap<TopicPartition, Long> hidden = new TreeMap<>();
    found.forEach((partition, listed) -> {
      offsets.put(partition, listed.offset());
      long end = written.getOrDefault(partition, 0L);
      if (listed.timestampMillis() == null
          && listed.offset() < end
          && !position.equals(new LogPosition.At(listed.offset()))) {
        hidden.put(partition, end);
      }
    });
    if (!hidden.isEmpty()) {
      await(hidden, () -> false);
      offsets.putAll(offsets(isolation, hidden.keySet(), position));
    }
    return new Cut(
        offsets,
        position instanceof LogPosition.Timestamp time
            ? new Cut.Time(time.millis(), written)
            : null);
  }

  /**
   * Waits for the transactions before a cut. Other failures are left to the read, which retries
   * longer.
   */
  void awaitIfReachable(Cut end, BooleanSupplier stopped) {
    try {
      SortedMap<TopicPartition, Long> hidden = hidden(end.offsets());
      offsets(Isolation.READ_UNCOMMITTED, Set.copyOf(hidden.keySet()), new LogPosition.End())
          .forEach((partition, written) -> hidden.merge(partition, written, Math::min));
      await(hidden, stopped);
    } catch (FunesException e) {
      if (e.field().equals(FIELD)) {
        throw e;
      }
    }
  }

  private void await(SortedMap<TopicPartition, Long> ends, BooleanSupplier stopped) {
    long started = System.nanoTime();
    for (var left = hidden(ends); !left.isEmpty() && !stopped.getAsBoolean(); left = hidden(left)) {
      if (isOver(started) || !AppendCalls.sleep(PAUSE_MILLIS)) {
        throw timedOut(name(left.firstKey()));
      }
    }
  }

  /**
   * Reports a wait that began at this time of {@link System#nanoTime}, and says whether it must
   * end.
   */
  boolean isOver(long startedNanos) {
    Duration waited = Duration.ofNanos(System.nanoTime() - startedNanos);
    listener.waiting("an open transaction to end", waited);
    return waited.compareTo(timeout) >= 0;
  }

  FunesException timedOut(String transaction) {
    return new FunesException(
        ErrorCode.TIMEOUT,
        "%s did not end within %d ms, and hides the records that follow it"
            .formatted(transaction, timeout.toMillis()),
        FIELD,
        0,
        null);
  }

  /** Returns the ends that the stable offsets have not reached. */
  private SortedMap<TopicPartition, Long> hidden(SortedMap<TopicPartition, Long> ends) {
    SortedMap<TopicPartition, Long> left = new TreeMap<>();
    if (isolation == Isolation.READ_COMMITTED) {
      var stable = offsets(isolation, ends.keySet(), new LogPosition.End());
      left.putAll(ends);
      left.entrySet().removeIf(end -> stable.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }
    return left;
  }

  private String name(TopicPartition partition) {
    ListOffsetsRequest request =
        ToProto.listOffsets(Map.of(partition, new LogPosition.End())).toBuilder()
            .setNamesOpenTransaction(true)
            .build();
    String name =
        calls.callAskingPeers(LogServiceGrpc.getListOffsetsMethod(), request).getOpenTransaction();
    return name.isEmpty() ? "an open transaction in " + partition : name;
  }

  private SortedMap<TopicPartition, Long> offsets(
      Isolation as, Collection<TopicPartition> partitions, LogPosition position) {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    list(as, partitions, position)
        .forEach((partition, listed) -> offsets.put(partition, listed.offset()));
    return offsets;
  }

  private SortedMap<TopicPartition, ListedOffset> list(
      Isolation as, Collection<TopicPartition> partitions, LogPosition position) {
    return new PositionCalls(calls, topics, as)
        .list(partitions.stream().collect(Collectors.toMap(each -> each, each -> position)));
  }
}
