package dev.funes.http.records;

import dev.funes.broker.Broker;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.InputChecks;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.ReceiveResponse;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Leases the records of a queue and settles them. Thread-safe. */
record LeaseRoutes(Broker broker, ConcurrencyLimit waiting) {
  static final int RECORDS_MAX = 1_000;
  private static final int WAIT_MILLIS_MAX = 20_000;
  private static final int SETTLEMENTS_MAX = 10_000;

  private record Lease(
      String name, int deliveryCount, String receipt, long leaseId, long deadlineMillis) {}

  record SettleBody(@Nullable List<@Nullable Entry> settlements) {}

  record Entry(
      @Nullable String receipt,
      @Nullable Action action,
      @Nullable Long millis,
      @Nullable String reason) {}

  /** The names of the Java client's methods. */
  enum Action {
    ACK,
    NACK,
    REJECT,
    RELEASE,
    EXTEND
  }

  WebResponse receive(WebRequest request) {
    request.allowQuery("limit", "waitMillis", "leaseMillis");
    InputChecks.requireNoBody(request);
    ReceiveRequest receive =
        ReceiveRequest.newBuilder()
            .setQueue(request.path("queue"))
            .setRecordsMax((int) request.queryLong("limit", 1, RECORDS_MAX, 1))
            .setWaitMillis(request.queryLong("waitMillis", 0, WAIT_MILLIS_MAX, 0))
            .setLeaseMillis(request.queryLong("leaseMillis", 1, Long.MAX_VALUE, 0))
            .build();
    Queue queue = request.call(() -> broker.queues().find(request.context(), receive.getQueue()));
    QuotaDelay.await(request, request.context().fetchThrottle());
    ReceiveResponse received =
        receive.getWaitMillis() > 0
            ? await(request, receive)
            : request.call(() -> lease(request, receive));
    return WebResponse.json(
        Map.of(
            "records",
            received.getDeliveriesList().stream().map(each -> json(queue, each)).toList()));
  }

  /** The wait ends with the connection, so that a client that has gone is given no record. */
  private ReceiveResponse await(WebRequest request, ReceiveRequest receive) {
    Runnable release = waiting.take(ConcurrencyLimit.Client.of(request.context()), Duration.ZERO);
    try {
      return request.call(() ->
          request.whileConnected(lease(request, receive), ReceiveResponse.getDefaultInstance()));
    } finally {
      release.run();
    }
  }

  private CompletableFuture<ReceiveResponse> lease(WebRequest request, ReceiveRequest receive) {
    CompletableFuture<ReceiveResponse> leased = broker.queues().receive(request.context(), receive);
    var _ = leased.thenApply(request.responseMemory()::hold);
    return leased;
  }

  private static Map<String, Object> json(Queue queue, Delivery delivery) {
    Receipt receipt = delivery.getReceipt();
    Lease lease =
        new Lease(
            queue.getName(),
            delivery.getDeliveryCount(),
            ReceiptCodec.format(receipt),
            receipt.getLeaseId(),
            delivery.getDeadlineMillis());
    return RecordJson.ofQueue(
        queue.getTopic(), receipt.getPartition(), delivery.getRecord(), RecordJson.WHOLE, lease);
  }

  WebResponse settle(WebRequest request) {
    request.allowQuery();
    List<@Nullable Entry> entries =
        InputChecks.required("settlements", request.json(SettleBody.class).settlements());
    InputChecks.requireCount("settlements", entries, SETTLEMENTS_MAX);
    SettleRequest.Builder settle = SettleRequest.newBuilder().setQueue(request.path("queue"));
    for (int i = 0; i < entries.size(); i++) {
      String field = "settlements[" + i + "]";
      settle.addSettlements(settlement(field, InputChecks.required(field, entries.get(i))));
    }
    SettleResponse settled =
        request.call(() -> broker.queues().settle(request.context(), settle.build()));
    return WebResponse.json(
        Map.of("outcomes", settled.getResultsList().stream().map(LeaseRoutes::outcome).toList()));
  }

  private static Settlement settlement(String field, Entry entry) {
    Receipt receipt =
        ReceiptCodec.parse(
            field + ".receipt", InputChecks.required(field + ".receipt", entry.receipt()));
    Action action = InputChecks.required(field + ".action", entry.action());
    if (entry.millis() != null && action != Action.NACK && action != Action.EXTEND) {
      throw HttpProblem.invalid(field + ".millis", "millis applies only to nack and extend");
    }
    if (entry.reason() != null && action != Action.REJECT) {
      throw HttpProblem.invalid(field + ".reason", "reason applies only to reject");
    }
    return Settlement.newBuilder()
        .setReceipt(receipt)
        .setAction(
            switch (action) {
              case ACK -> Settlement.Action.ACK;
              case NACK -> Settlement.Action.NACK;
              case REJECT -> Settlement.Action.REJECT;
              case RELEASE -> Settlement.Action.RETURN;
              case EXTEND -> Settlement.Action.EXTEND;
            })
        .setMillis(Objects.requireNonNullElse(entry.millis(), 0L))
        .setReason(Objects.requireNonNullElse(entry.reason(), ""))
        .build();
  }

  private static String outcome(SettleResponse.Result result) {
    return switch (result) {
      case SETTLED -> "confirmed";
      case LEASE_LOST -> "lease-lost";
      case UNKNOWN, RESULT_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }
}
