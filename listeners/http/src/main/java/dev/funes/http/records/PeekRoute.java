package dev.funes.http.records;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PeekedRecord;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.security.Operation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Lists the waiting or the leased records of a queue. Thread-safe. */
record PeekRoute(Broker broker) implements HttpRoute.Handler {
  private record Page(List<Map<String, Object>> records, @Nullable String next) {}

  @Override
  public WebResponse handle(WebRequest request) {
    request.allowQuery("from", "limit", "truncate", "decode", "leased", "consumer");
    String consumer = request.query("consumer").orElse("");
    PeekQueueRequest peek =
        PeekQueueRequest.newBuilder()
            .setQueue(request.path("queue"))
            .setLeased(request.queryFlag("leased") || !consumer.isEmpty())
            .setHolder(consumer)
            .setFrom(RedeliveryRoutes.position("from", request.query("from").orElse("0:0")))
            .setRecordsMax((int) request.queryLong("limit", 1, LeaseRoutes.RECORDS_MAX, 0))
            .build();
    QuotaDelay.await(request, request.context().fetchThrottle());
    PeekQueueResponse page =
        request.call(() ->
            broker
                .queues()
                .peek(request.context(), peek)
                .thenApply(request.responseMemory()::admit));
    TopicAccess topic = TopicAccess.require(broker, request, Operation.READ, page.getTopic());
    QueuePosition next = page.getNext();
    return WebResponse.json(
        new Page(
            QueuedRecord.json(
                topic, page.getRecordsList().stream().map(PeekRoute::queued).toList()),
            page.hasNext() ? next.getPartition() + ":" + next.getOffset() : null));
  }

  private static QueuedRecord queued(PeekedRecord peeked) {
    return new QueuedRecord(
        peeked.getPartition(), peeked.getRecord(), QueueStateJson.of(peeked.getState()));
  }
}
