package dev.funes.broker.queue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.Retry;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.ForwardingReport;
import dev.funes.proto.v1.PurgePartsRequest;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.PurgeQueueResponse;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RedrivePartsRequest;
import dev.funes.proto.v1.RedriveRequest;
import dev.funes.proto.v1.RedriveResponse;
import dev.funes.proto.v1.RemovalMatch;
import dev.funes.proto.v1.RemoveMessagesResponse;
import dev.funes.proto.v1.RemovePartsRequest;
import dev.funes.proto.v1.ReportForwardingRequest;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Redrives, purges, removes and rewinds the records of a queue on their leaders. Thread-safe. */
final class QueueChanges {
  private final QueuePeerApi leaders;
  private final Retry retry;
  private final OffsetLookup offsets;

  QueueChanges(QueuePeerApi leaders, Retry retry, OffsetLookup offsets) {
    this.leaders = leaders;
    this.retry = retry;
    this.offsets = offsets;
  }

  CompletableFuture<RedriveResponse> redrive(QueueLayout layout, RedriveRequest request) {
    return redriveAll(layout, request)
        .thenApply(responses ->
            RedriveResponse.newBuilder()
                .setCount(responses.stream().mapToLong(RedriveResponse::getCount).sum())
                .setMore(responses.stream().anyMatch(RedriveResponse::getMore))
                .build());
  }

  private CompletableFuture<List<RedriveResponse>> redriveAll(
      QueueLayout layout, RedriveRequest request) {
    Function<QueueParts, RedrivePartsRequest.Builder> call =
        parts ->
            RedrivePartsRequest.newBuilder()
                .setParts(parts)
                .setDiscard(request.getDiscard())
                .setDiscardReason(request.getDiscardReason());
    return request.getPositionsCount() == 0
        ? changePartitions(
            layout,
            (parts, some) -> leaders.redrive(call.apply(parts).addAllPartitions(some).build()))
        : changePositions(
            layout,
            request.getPositionsList(),
            (parts, some) -> leaders.redrive(call.apply(parts).addAllPositions(some).build()));
  }

  CompletableFuture<PurgeQueueResponse> purge(QueueLayout layout, PurgeQueueRequest request) {
    return changePartitions(
            layout,
            (parts, partitions) ->
                leaders.purge(
                    PurgePartsRequest.newBuilder()
                        .setParts(parts)
                        .addAllPartitions(partitions)
                        .setIncludeLeased(request.getIncludeLeased())
                        .build()))
        .thenApply(responses ->
            PurgeQueueResponse.newBuilder()
                .setCount(responses.stream().mapToLong(PurgeQueueResponse::getCount).sum())
                .build());
  }

  /** Returns one match for each position, by partition and offset. */
  CompletableFuture<List<RemovalMatch>> remove(
      QueueLayout layout, List<QueuePosition> positions, boolean dryRun) {
    Retry untilMoved = retry.until(layout::isOutdated);
    return changePositions(
            layout,
            positions,
            (parts, some) -> {
              var request =
                  RemovePartsRequest.newBuilder()
                      .setParts(parts)
                      .addAllPositions(some)
                      .setDryRun(dryRun)
                      .build();
              return untilMoved.idempotentAttempts(repeated ->
                  leaders
                      .remove(request)
                      .thenApply(response -> matches(response, repeated && !dryRun)));
            })
        .thenApply(all ->
            all.stream()
                .flatMap(List::stream)
                .sorted(
                    Comparator.comparingInt(
                            (RemovalMatch each) -> each.getPosition().getPartition())
                        .thenComparingLong(each -> each.getPosition().getOffset()))
                .toList());
  }

  /** A repeated attempt finds the removals of the one whose response was lost. */
  private static List<RemovalMatch> matches(RemoveMessagesResponse response, boolean repeated) {
    return response.getMatchesList().stream()
        .map(each ->
            repeated && each.getOutcome() == RemovalMatch.Outcome.ALREADY_REMOVED
                ? each.toBuilder().setOutcome(RemovalMatch.Outcome.REMOVED).build()
                : each)
        .toList();
  }

  CompletableFuture<RewindQueueResponse> rewind(
      QueueLayout layout, RewindQueueRequest request, PeerClient peers) {
    List<OffsetQuery> queries = queries(layout, request);
    return retry
        .idempotent(
            () -> offsets.list(queries, false, peers).thenApply(found -> positions(queries, found)))
        .thenCompose(targets ->
            changePositions(
                layout,
                targets,
                (parts, positions) ->
                    leaders.rewind(
                        RewindPartsRequest.newBuilder()
                            .setParts(parts)
                            .addAllPositions(positions)
                            .setSkip(request.getSkip())
                            .build())))
        .thenApply(responses ->
            RewindQueueResponse.newBuilder()
                .addAllPositions(
                    responses.stream()
                        .flatMap(response -> response.getPositionsList().stream())
                        .sorted(Comparator.comparingInt(QueuePosition::getPartition))
                        .toList())
                .build());
  }

  CompletableFuture<Void> report(QueueLayout layout, ForwardingReport report) {
    var request = ReportForwardingRequest.newBuilder().setReport(report);
    return retry
        .nonIdempotent(() ->
            leaders.report(
                request.setParts(layout.current().partsOf(report.getPartition())).build()))
        .thenAccept(_ -> {});
  }

  private static List<OffsetQuery> queries(QueueLayout layout, RewindQueueRequest request) {
    String topic = layout.queue().getTopic();
    if (request.hasPosition()) {
      QueuePosition to = request.getPosition();
      return List.of(OffsetQuery.atOffset(topic, to.getPartition(), to.getOffset()));
    }
    return IntStream.range(0, layout.partitionCount())
        .mapToObj(partition ->
            request.hasTimeMillis()
                ? OffsetQuery.atTime(topic, partition, request.getTimeMillis())
                : OffsetQuery.earliest(topic, partition))
        .toList();
  }

  private static List<QueuePosition> positions(
      List<OffsetQuery> queries, List<OffsetResult> found) {
    return IntStream.range(0, queries.size())
        .mapToObj(i ->
            QueuePosition.newBuilder()
                .setPartition(queries.get(i).partition())
                .setOffset(found.get(i).offset())
                .build())
        .toList();
  }

  private <R> CompletableFuture<List<R>> changePartitions(
      QueueLayout layout, BiFunction<QueueParts, List<Integer>, CompletableFuture<R>> change) {
    return changeAll(layout, layout.all().toList(), Integer::intValue, change, List.of());
  }

  private <R> CompletableFuture<List<R>> changePositions(
      QueueLayout layout,
      List<QueuePosition> positions,
      BiFunction<QueueParts, List<QueuePosition>, CompletableFuture<R>> change) {
    return changeAll(layout, positions, QueuePosition::getPartition, change, List.of());
  }

  /**
   * Changes each item once, on the leader of its partition. If only some succeed, the outcome is
   * unknown. If a partition moves meanwhile, only the rejected items are sent again.
   *
   * @param earlier the calls that succeeded before a move
   */
  private <T, R> CompletableFuture<List<R>> changeAll(
      QueueLayout layout,
      List<T> items,
      ToIntFunction<T> partition,
      BiFunction<QueueParts, List<T>, CompletableFuture<R>> change,
      List<CompletableFuture<R>> earlier) {
    Retry untilMoved = retry.until(layout::isOutdated);
    Map<List<T>, CompletableFuture<R>> sent = new HashMap<>();
    layout
        .split(items, partition)
        .forEach((parts, some) ->
            sent.put(some, untilMoved.nonIdempotent(() -> change.apply(parts, some))));
    List<CompletableFuture<R>> calls = new ArrayList<>(earlier);
    calls.addAll(sent.values());
    return Futures.results(calls)
        .exceptionallyCompose(failure -> {
          List<CompletableFuture<R>> made =
              calls.stream().filter(call -> !wasRejected(call)).toList();
          if (layout.isOutdated()
              && made.stream().noneMatch(CompletableFuture::isCompletedExceptionally)) {
            List<T> rejected =
                sent.entrySet().stream()
                    .filter(each -> wasRejected(each.getValue()))
                    .flatMap(each -> each.getKey().stream())
                    .toList();
            return changeAll(layout.current(), rejected, partition, change, made);
          }
          BrokerError error = BrokerErrors.from(failure);
          boolean partly = !made.isEmpty();
          return CompletableFuture.failedFuture(
              new BrokerException(
                  partly && error.code() != ErrorCode.UNKNOWN_OUTCOME
                      ? BrokerErrors.unknownOutcome(
                          "not every partition was changed: " + error.message())
                      : error));
        });
  }

  private static boolean wasRejected(CompletableFuture<?> call) {
    return call.isCompletedExceptionally()
        && BrokerErrors.from(call.exceptionNow()).code() != ErrorCode.UNKNOWN_OUTCOME;
  }
}
