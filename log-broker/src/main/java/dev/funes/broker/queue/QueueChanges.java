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
import dev.funes.proto.v1.ReportForwardingRequest;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueRequest;
import dev.funes.proto.v1.RewindQueueResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Redrives, purges and rewinds the partitions of a queue on their leaders. Thread-safe. */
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
    return changeAll(retry, layout, current -> redrives(current, request), leaders::redrive)
        .thenApply(
            responses ->
                RedriveResponse.newBuilder()
                    .setCount(responses.stream().mapToLong(RedriveResponse::getCount).sum())
                    .setMore(responses.stream().anyMatch(RedriveResponse::getMore))
                    .build());
  }

  private static List<RedrivePartsRequest> redrives(QueueLayout layout, RedriveRequest request) {
    Map<QueueParts, List<QueuePosition>> positions =
        layout.split(request.getPositionsList(), QueuePosition::getPartition);
    return (positions.isEmpty() ? layout.parts() : positions.keySet())
        .stream()
            .map(
                parts ->
                    RedrivePartsRequest.newBuilder()
                        .setParts(parts)
                        .addAllPositions(positions.getOrDefault(parts, List.of()))
                        .setDiscard(request.getDiscard())
                        .setDiscardReason(request.getDiscardReason())
                        .build())
            .toList();
  }

  CompletableFuture<PurgeQueueResponse> purge(QueueLayout layout, PurgeQueueRequest request) {
    return changeAll(
            retry,
            layout,
            QueueLayout::parts,
            parts ->
                leaders.purge(
                    PurgePartsRequest.newBuilder()
                        .setParts(parts)
                        .setIncludeLeased(request.getIncludeLeased())
                        .build()))
        .thenApply(
            responses ->
                PurgeQueueResponse.newBuilder()
                    .setCount(responses.stream().mapToLong(PurgeQueueResponse::getCount).sum())
                    .build());
  }

  CompletableFuture<RewindQueueResponse> rewind(
      QueueLayout layout, RewindQueueRequest request, PeerClient peers) {
    List<OffsetQuery> queries = queries(layout, request);
    return retry
        .idempotent(
            () -> offsets.list(queries, false, peers).thenApply(found -> positions(queries, found)))
        .thenCompose(
            targets ->
                changeAll(
                    retry,
                    layout,
                    current ->
                        current.split(targets, QueuePosition::getPartition).entrySet().stream()
                            .map(
                                each ->
                                    RewindPartsRequest.newBuilder()
                                        .setParts(each.getKey())
                                        .addAllPositions(each.getValue())
                                        .setSkip(request.getSkip())
                                        .build())
                            .toList(),
                    leaders::rewind))
        .thenApply(
            responses ->
                RewindQueueResponse.newBuilder()
                    .addAllPositions(
                        responses.stream()
                            .flatMap(response -> response.getPositionsList().stream())
                            .distinct()
                            .sorted(Comparator.comparingInt(QueuePosition::getPartition))
                            .toList())
                    .build());
  }

  CompletableFuture<Void> report(QueueLayout layout, ForwardingReport report) {
    var request = ReportForwardingRequest.newBuilder().setReport(report);
    return retry
        .nonIdempotent(
            () ->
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
        .mapToObj(
            partition ->
                request.hasTimeMillis()
                    ? OffsetQuery.atTime(topic, partition, request.getTimeMillis())
                    : OffsetQuery.earliest(topic, partition))
        .toList();
  }

  private static List<QueuePosition> positions(
      List<OffsetQuery> queries, List<OffsetResult> found) {
    return IntStream.range(0, queries.size())
        .mapToObj(
            i ->
                QueuePosition.newBuilder()
                    .setPartition(queries.get(i).partition())
                    .setOffset(found.get(i).offset())
                    .build())
        .toList();
  }

  /**
   * Runs one change on each of several leaders. If only some succeed, the outcome is unknown. If a
   * partition moves meanwhile, all leaders get the change again, and both of their responses count.
   */
  static <Q, R> CompletableFuture<List<R>> changeAll(
      Retry retry,
      QueueLayout layout,
      Function<QueueLayout, List<Q>> requests,
      Function<Q, CompletableFuture<R>> change) {
    return changeAll(retry, layout, requests, change, List.of());
  }

  private static <Q, R> CompletableFuture<List<R>> changeAll(
      Retry retry,
      QueueLayout layout,
      Function<QueueLayout, List<Q>> requests,
      Function<Q, CompletableFuture<R>> change,
      List<CompletableFuture<R>> earlier) {
    List<CompletableFuture<R>> calls = new ArrayList<>(earlier);
    Retry untilMoved = retry.until(layout::isOutdated);
    requests
        .apply(layout)
        .forEach(request -> calls.add(untilMoved.nonIdempotent(() -> change.apply(request))));
    return Futures.results(calls)
        .exceptionallyCompose(
            failure -> {
              List<CompletableFuture<R>> made =
                  calls.stream().filter(call -> !wasRejected(call)).toList();
              if (layout.isOutdated()
                  && made.stream().noneMatch(CompletableFuture::isCompletedExceptionally)) {
                return changeAll(retry, layout.current(), requests, change, made);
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
