package dev.funes.gateway.forward;

import dev.funes.broker.DeathHistory;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The steps that move messages out of a queue: lease, append, and then settle. They block, except
 * for the append. Thread-safe.
 */
record QueueTransfers(ForwardContext node, Queue source) {
  static final int BATCH_RECORDS_MAX = 500;
  static final long LEASE_MILLIS = 30_000;
  private static final int BATCH_BYTES_MAX = 256 << 10;

  List<Delivery> lease(int recordsMax) throws InterruptedException {
    var request =
        ReceiveRequest.newBuilder()
            .setQueue(source.getName())
            .setRecordsMax(recordsMax)
            .setBytesMax(BATCH_BYTES_MAX)
            .setLeaseMillis(LEASE_MILLIS)
            .setBatchKeys(true)
            .setTransferLease(true);
    List<Delivery> batch =
        BlockingCalls.await(node.broker().queues().receive(node.own(), request.build()))
            .getDeliveriesList();
    if (!batch.isEmpty() && batch.getFirst().getReceipt().getQueueId() != source.getQueueId()) {
      settle(batch.stream().map(each -> settlement(each, Settlement.Action.RETURN)).toList());
      throw new GatewayException(GatewayException.Kind.NOT_FOUND, "the source was deleted");
    }
    return batch;
  }

  /** A message starts a new life: with its history, it could not die in the same queues again. */
  CompletableFuture<Void> append(
      Author author, String transferId, Delivery delivery, Queue destination) {
    Message message = withRouteTo(destination, Message.of(delivery.getRecord(), source.getName()));
    List<Header> headers =
        new ArrayList<>(
            DeadMessage.isRouted(delivery.getRecord())
                ? message.recordHeaders()
                : message.headers());
    headers.removeIf(header -> DeadMessage.endsWithQueue(header.name()));
    return node.dispatcher()
        .append(
            author,
            destination.getName(),
            destination.getTopic(),
            message.key(),
            message.value(),
            headers,
            TransferIds.ofMove(destination, transferId, delivery.getReceipt()));
  }

  /** Restores the exchange and routing key of a dead letter that returns to its queue. */
  private static Message withRouteTo(Queue destination, Message message) {
    return DeathHistory.of(message.headers()).deaths().stream()
        .filter(death ->
            death.queue().equals(DeclaredQueue.of(destination).name())
                && !death.routingKeys().isEmpty())
        .findFirst()
        .map(death ->
            new Message(
                death.exchange(),
                death.routingKeys().getFirst(),
                message.key(),
                message.value(),
                message.headers()))
        .orElse(message);
  }

  /** Returns false if a settlement may not have taken effect. */
  boolean settle(List<Settlement> settlements) throws InterruptedException {
    var request =
        SettleRequest.newBuilder()
            .setQueue(source.getName())
            .addAllSettlements(settlements)
            .build();
    return settlements.isEmpty()
        || BlockingCalls.await(node.broker().queues().settle(node.own(), request))
            .getResultsList()
            .stream()
            .allMatch(SettleResponse.Result.SETTLED::equals);
  }

  static Settlement settlement(Delivery delivery, Settlement.Action action) {
    return Settlement.newBuilder().setReceipt(delivery.getReceipt()).setAction(action).build();
  }
}
