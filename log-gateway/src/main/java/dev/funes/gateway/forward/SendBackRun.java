package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static dev.funes.gateway.forward.QueueTransfers.settlement;

import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SendBackRequest;
import dev.funes.proto.v1.SendBackResponse;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One call that sends dead letters back. A queue leases in order, so the run holds the messages
 * that stay until it ends. Use it once, on a virtual thread.
 */
final class SendBackRun {
  private static final int HELD_MAX = 10_000;

  /** Half of a client's default timeout. */
  private static final long RUN_SECONDS_MAX = 5;

  private record Sent(Delivery delivery, CompletableFuture<Void> stored) {}

  private final ForwardContext node;
  private final Queue queue;
  private final Author author;
  private final List<Long> endOffsets;
  private final QueueTransfers transfers;
  private final SendBackSelection selection;
  private final List<Settlement> held = new ArrayList<>();
  private final SendBackResponse.Builder response = SendBackResponse.newBuilder();
  private final long startNanos = System.nanoTime();

  /** The request has its end offsets, and the stored name of its source. */
  SendBackRun(ForwardContext node, Queue queue, SendBackRequest request, Author author) {
    this.node = node;
    this.queue = queue;
    this.author = author;
    this.endOffsets = request.getEndOffsetsList();
    this.transfers = new QueueTransfers(node, queue);
    this.selection = new SendBackSelection(node, queue, request, author);
  }

  SendBackResponse run() throws InterruptedException {
    try {
      moveAll();
    } catch (GatewayException e) {
      report(e.getMessage());
    }
    try {
      transfers.settle(held);
    } catch (GatewayException e) {
      report("the other messages return when their leases end: " + e.getMessage());
    }
    return response.build();
  }

  private void moveAll() throws InterruptedException {
    do {
      List<Delivery> batch =
          transfers.lease(Math.min(QueueTransfers.BATCH_RECORDS_MAX, HELD_MAX - held.size()));
      if (!move(batch) || selection.isExhaustedBy(response.getCount())) {
        return;
      }
      if (batch.isEmpty() || (batch.stream().anyMatch(this::isNew) && !hasOldWaiting())) {
        reportUnseen();
        return;
      }
    } while (held.size() < HELD_MAX && !isOver());
    if (response.getCount() > 0) {
      response.clearProblem().addAllEndOffsets(endOffsets);
    } else if (hasOldWaiting()) {
      report(
          "%d messages that stay are ahead of the rest; a redrive passes at most %d, within %d s"
              .formatted(held.size(), HELD_MAX, RUN_SECONDS_MAX));
    } else {
      reportUnseen();
    }
  }

  /** Returns false after a failure, so that further batches do not overtake the message. */
  private boolean move(List<Delivery> batch) throws InterruptedException {
    List<Settlement> acks = new ArrayList<>();
    List<Sent> sent = send(batch);
    for (Sent each : sent) {
      try {
        await(each.stored());
        acks.add(settlement(each.delivery(), Settlement.Action.ACK));
      } catch (GatewayException e) {
        hold(each.delivery(), e);
      }
    }
    response.setCount(response.getCount() + acks.size());
    if (!transfers.settle(acks)) {
      response.setProblem("some dead letters were sent back, but may also still be in this queue");
      return false;
    }
    return acks.size() == sent.size();
  }

  private List<Sent> send(List<Delivery> batch) {
    List<Sent> sent = new ArrayList<>();
    for (Delivery delivery : batch) {
      try {
        Queue destination = isNew(delivery) ? null : selection.destination(delivery);
        if (destination == null) {
          held.add(settlement(delivery, Settlement.Action.RETURN));
        } else {
          sent.add(
              new Sent(
                  delivery,
                  transfers.append(author, "back-" + queue.getQueueId(), delivery, destination)));
        }
      } catch (GatewayException e) {
        hold(delivery, e);
      }
    }
    return sent;
  }

  private void hold(Delivery delivery, GatewayException cause) {
    Receipt receipt = delivery.getReceipt();
    held.add(settlement(delivery, Settlement.Action.RETURN));
    report(
        "%d:%d stays%s: %s"
            .formatted(
                receipt.getPartition(),
                receipt.getOffset(),
                cause.kind() == GatewayException.Kind.UNAVAILABLE
                    ? ", and may also have been sent back"
                    : "",
                cause.getMessage()));
  }

  private void reportUnseen() throws InterruptedException {
    var describe = DescribeQueueRequest.newBuilder().setName(queue.getName()).build();
    QueueSummary summary =
        await(node.broker().queues().describe(node.own(), describe)).getSummary();
    if (summary.getIncomplete()) {
      report("a partition did not respond");
    } else if (summary.getFigures().getLeased() > held.size()) {
      report("a consumer or another redrive holds some messages");
    } else if (summary.getFigures().getBehindTransaction() > 0 || hasOldWaiting()) {
      report(
          "some messages cannot be leased now, because of a delay, their key, a transaction or an exclusive consumer");
    }
  }

  /** True if a message from before the end offsets is waiting or delayed, or may be. */
  private boolean hasOldWaiting() throws InterruptedException {
    int partition = 0;
    while (partition < endOffsets.size()) {
      var peek =
          PeekQueueRequest.newBuilder()
              .setQueue(queue.getName())
              .setRecordsMax(1)
              .setFrom(QueuePosition.newBuilder().setPartition(partition));
      var page = await(node.broker().queues().peek(node.own(), peek.build()));
      boolean isEmpty = page.getRecordsCount() == 0;
      if (isEmpty && !page.hasNext()) {
        return false;
      }
      partition = isEmpty ? page.getNext().getPartition() : page.getRecords(0).getPartition();
      if (!isNew(
          partition,
          isEmpty ? page.getNext().getOffset() : page.getRecords(0).getRecord().getOffset())) {
        return true;
      }
      partition++;
    }
    return false;
  }

  private boolean isNew(Delivery delivery) {
    return isNew(delivery.getReceipt().getPartition(), delivery.getReceipt().getOffset());
  }

  private boolean isNew(int partition, long offset) {
    return partition >= endOffsets.size() || offset >= endOffsets.get(partition);
  }

  private boolean isOver() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) >= RUN_SECONDS_MAX;
  }

  private void report(String problem) {
    if (response.getProblem().isEmpty()) {
      response.setProblem(problem);
    }
  }
}
