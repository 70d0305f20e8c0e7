package dev.funes.broker.queue;

import static dev.funes.broker.DeadLetterSyntax.hasTarget;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.QueueBacklog;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.Retry;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.DescribePartsRequest;
import dev.funes.proto.v1.DescribePartsResponse.Parts;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.QueueConsumerState;
import dev.funes.proto.v1.QueueFigures;
import dev.funes.proto.v1.QueuePartition;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.QueueWait;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks the leaders for the state of queues. A leader that fails leaves a gap. Thread-safe. */
final class QueueDescriptions {
  /** Shorter than the time that an explanation has. */
  private static final long RETRY_MILLIS_MAX = 2_000;

  private static final int CONSUMERS_MAX = 1_000;
  private static final int HELD_MAX = 5;

  private final QueuePeerApi leaders;
  private final Retry retry;

  QueueDescriptions(QueuePeerApi leaders, Retry retry) {
    this.leaders = leaders;
    this.retry = retry;
  }

  /** Returns one description for each queue, in order, with one call for each Raft group. */
  CompletableFuture<List<DescribeQueueResponse>> describe(List<QueueLayout> queues) {
    return describe(queues, DescribeQueueRequest.getDefaultInstance());
  }

  CompletableFuture<List<DescribeQueueResponse>> describe(
      List<QueueLayout> queues, DescribeQueueRequest options) {
    Map<QueueParts, Parts> reports = new ConcurrentHashMap<>();
    Map<Integer, BrokerError> errors = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    BooleanSupplier moved = () -> queues.stream().anyMatch(QueueLayout::isOutdated);
    queues.stream()
        .flatMap(queue -> queue.parts().stream())
        .collect(Collectors.groupingBy(QueueParts::getRaftGroup))
        .forEach((group, parts) -> {
          DescribePartsRequest request =
              DescribePartsRequest.newBuilder()
                  .setRaftGroup(group)
                  .addAllQueues(parts)
                  .setConsumerDetails(options.getConsumerDetails())
                  .setCountDelayed(options.getCountDelayed())
                  .build();
          calls.add(
              retry
                  .withMillisMax(RETRY_MILLIS_MAX)
                  .until(moved)
                  .idempotent(() -> leaders.describe(request))
                  .whenComplete((response, failure) -> {
                    if (failure != null) {
                      errors.put(group, BrokerErrors.from(failure));
                      return;
                    }
                    for (int i = 0; i < parts.size(); i++) {
                      reports.put(parts.get(i), response.getQueues(i));
                    }
                  }));
        });
    return Futures.allEnded(calls)
        .thenCompose(_ ->
            !errors.isEmpty() && moved.getAsBoolean()
                ? describe(queues.stream().map(QueueLayout::current).toList(), options)
                : CompletableFuture.completedFuture(
                    queues.stream().map(queue -> merge(queue, reports, errors)).toList()));
  }

  CompletableFuture<QueueBacklog> backlog(QueueLayout layout, int partition) {
    QueueParts parts = layout.partsOf(partition);
    var request =
        DescribePartsRequest.newBuilder()
            .setRaftGroup(parts.getRaftGroup())
            .addQueues(parts)
            .setBacklogOnly(true);
    return leaders
        .describe(request.build())
        .thenApply(
            response -> backlog(layout.queue().getSettings(), response.getQueues(0), partition));
  }

  private static QueueBacklog backlog(QueueSettings settings, Parts report, int partition) {
    for (QueuePartition each : report.getPartitionsList()) {
      if (each.getPartition() == partition) {
        QueueFigures figures = each.getFigures();
        boolean forwards = hasTarget(settings.getDeadLetters());
        long waiting = forwards && settings.getKeepUnroutable() ? figures.getDead() : 0;
        return new QueueBacklog(
            figures.getReady() + figures.getBehindTransaction() + waiting,
            figures.getReadyBytes(),
            report.getChanging());
      }
    }
    throw new BrokerException(
        BrokerErrors.unavailable(
            "the leader has not loaded partition " + partition + " of the queue"));
  }

  static DescribeQueueResponse merge(
      QueueLayout layout, Map<QueueParts, Parts> reports, Map<Integer, BrokerError> errors) {
    List<Parts> found = layout.parts().stream().map(reports::get).filter(Objects::nonNull).toList();
    SortedMap<Integer, QueuePartition> partitions = new TreeMap<>();
    for (Parts report : found) {
      for (QueuePartition each : report.getPartitionsList()) {
        QueueWait wait = report.getWaitsMap().get(each.getPartition());
        partitions.put(
            each.getPartition(), wait == null ? each : each.toBuilder().setWait(wait).build());
      }
    }
    for (int partition = 0; partition < layout.partitionCount(); partition++) {
      partitions.computeIfAbsent(
          partition, each -> missing(each, errors.get(layout.partsOf(each).getRaftGroup())));
    }
    QueueSummary.Builder summary =
        QueueSummary.newBuilder()
            .setQueue(layout.queue())
            .setEndOffsetSum(
                partitions.values().stream().mapToLong(QueuePartition::getEndOffset).sum())
            .setFigures(
                partitions.values().stream()
                    .map(QueuePartition::getFigures)
                    .reduce(QueueFigures.getDefaultInstance(), QueueDescriptions::sum))
            .setIncomplete(partitions.values().stream().anyMatch(QueueDescriptions::isMissing))
            // Every consumer registers in every Raft group, and first in that of partition 0.
            .setConsumerCount(found.isEmpty() ? 0 : found.getFirst().getConsumerCount())
            .setConsumersIncomplete(!found.isEmpty() && found.getFirst().getConsumersIncomplete())
            .setUnusedMillis(found.stream().mapToLong(Parts::getUnusedMillis).min().orElse(0));
    return DescribeQueueResponse.newBuilder()
        .setSummary(summary)
        .addAllPartitions(partitions.values())
        .addAllConsumers(holders(found, Parts::getConsumersList))
        .addAllOtherHolders(holders(found, Parts::getOtherHoldersList))
        .build();
  }

  private static List<QueueConsumerState> holders(
      List<Parts> reports, Function<Parts, List<QueueConsumerState>> listed) {
    Map<String, QueueConsumerState> holders = new LinkedHashMap<>();
    for (Parts report : reports) {
      listed
          .apply(report)
          .forEach(each -> holders.merge(each.getHolder(), each, QueueDescriptions::sum));
    }
    return holders.values().stream().limit(CONSUMERS_MAX).toList();
  }

  private static boolean isMissing(QueuePartition partition) {
    return partition.hasError() && !partition.hasFigures();
  }

  private static QueuePartition missing(int partition, @Nullable BrokerError error) {
    return QueuePartition.newBuilder()
        .setPartition(partition)
        .setError(
            dev.funes.proto.v1.Error.newBuilder()
                .setCode(dev.funes.proto.v1.ErrorCode.UNAVAILABLE)
                .setMessage(error == null ? "the leader did not report it" : error.message()))
        .build();
  }

  private static QueueConsumerState sum(QueueConsumerState a, QueueConsumerState b) {
    QueueConsumerState.Builder sum = a.toBuilder().setLeased(a.getLeased() + b.getLeased());
    b.getHeldList().stream().limit(Math.max(0, HELD_MAX - a.getHeldCount())).forEach(sum::addHeld);
    if (!a.hasDetails() && b.hasDetails()) {
      sum.setDetails(b.getDetails());
    }
    sum.setWithheld(a.getWithheld() || b.getWithheld());
    if (a.hasAsking() && b.hasAsking()) {
      sum.setAsking(a.getAsking() && b.getAsking());
    }
    return sum.build();
  }

  private static QueueFigures sum(QueueFigures a, QueueFigures b) {
    Map<String, Long> dropped = new TreeMap<>(a.getDroppedTotalMap());
    b.getDroppedTotalMap().forEach((reason, count) -> dropped.merge(reason, count, Long::sum));
    return QueueFigures.newBuilder()
        .setReady(a.getReady() + b.getReady())
        .setReadyBytes(a.getReadyBytes() + b.getReadyBytes())
        .setLeased(a.getLeased() + b.getLeased())
        .setDelayed(a.getDelayed() + b.getDelayed())
        .setDead(a.getDead() + b.getDead())
        .setOldestAgeMillis(Math.max(a.getOldestAgeMillis(), b.getOldestAgeMillis()))
        .setDeliveredTotal(a.getDeliveredTotal() + b.getDeliveredTotal())
        .setAckedTotal(a.getAckedTotal() + b.getAckedTotal())
        .setDeadTotal(a.getDeadTotal() + b.getDeadTotal())
        .setLostTotal(a.getLostTotal() + b.getLostTotal())
        .putAllDroppedTotal(dropped)
        .setBehindTransaction(a.getBehindTransaction() + b.getBehindTransaction())
        .setRetainedBytes(a.getRetainedBytes() + b.getRetainedBytes())
        .build();
  }
}
