package dev.funes.gateway.stream;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.ClientIdentity;
import dev.funes.concurrent.SerialExecutor;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PeekedRecord;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueRecordState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Delivers copies of the messages that wait in a queue, without leasing them. It keeps only its
 * position between reads. At the end of the queue, it reads again when it gets credit or is polled.
 * Thread-safe: its state belongs to a serial executor.
 */
final class QueueBrowser implements ConsumerSubscription {
  private static final int TURN_TASKS_MAX = 16;
  private static final int PAGE_RECORDS_MIN = 100;
  private static final int PAGE_RECORDS_MAX = 1_000;

  private final StreamSource source;
  private final String resource;
  private final ConsumerOptions options;
  private final MessageSink sink;
  private final long id;
  private final Executor executor;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private QueuePosition position = QueuePosition.getDefaultInstance();
  private CompletableFuture<Integer> poll = completedFuture(0);
  private int credit;
  private boolean reading;
  private boolean atEnd;

  QueueBrowser(
      NodeStreams node,
      StreamSource source,
      String resource,
      ConsumerOptions options,
      MessageSink sink) {
    this.source = source;
    this.resource = resource;
    this.options = options.withNewId();
    this.sink = sink;
    this.id = node.newId();
    this.executor = new SerialExecutor("queue browser", node.executor, TURN_TASKS_MAX, this::fail);
  }

  void whenEnded(Runnable action) {
    var _ = ended.thenRun(action);
  }

  @Override
  public String queue() {
    return source.name();
  }

  @Override
  public void listOn(ClientIdentity connection) {
    whenEnded(connection.addConsumer(options.describe(queue(), sink)));
  }

  @Override
  public void grant(int messages) {
    executor.execute(() -> addCredit(messages));
  }

  @Override
  public CompletableFuture<Integer> withdraw() {
    CompletableFuture<Integer> unused = new CompletableFuture<>();
    executor.execute(() -> {
      unused.complete(credit);
      credit = 0;
    });
    return unused;
  }

  @Override
  public CompletableFuture<Integer> poll(int messagesMax) {
    CompletableFuture<Integer> delivered = new CompletableFuture<>();
    executor.execute(() -> {
      poll = delivered;
      addCredit(messagesMax);
    });
    return delivered;
  }

  @Override
  public void onReady() {
    executor.execute(this::read);
  }

  @Override
  public CompletableFuture<Void> cancel() {
    executor.execute(() -> {
      ended.complete(null);
      poll.complete(0);
    });
    return ended.copy();
  }

  private void fail(Throwable failure) {
    executor.execute(() -> {
      if (ended.complete(null)) {
        sink.fail(GatewayException.from(failure));
      }
      poll.complete(0);
    });
  }

  private void addCredit(int messages) {
    credit += messages;
    atEnd = false;
    read();
  }

  private void read() {
    if (ended.isDone()) {
      poll.complete(0);
    } else if (!reading && !atEnd && credit > 0 && (sink.isReady() || !poll.isDone())) {
      reading = true;
      atEnd = true; // Credit that arrives meanwhile needs another read, which sees later messages.
      PeekQueueRequest request =
          PeekQueueRequest.newBuilder()
              .setQueue(resource)
              .setFrom(position)
              .setRecordsMax(Math.clamp(credit, PAGE_RECORDS_MIN, PAGE_RECORDS_MAX))
              .build();
      var _ =
          BrokerCalls.retryIdempotent(
                  () -> source.broker().queues().peek(source.context(), request))
              .thenAcceptAsync(this::deliver, executor)
              .exceptionally(failure -> {
                fail(failure);
                return null;
              });
    }
  }

  private void deliver(PeekQueueResponse page) {
    List<ReceivedMessage> selected = select(page);
    credit -= selected.size();
    if (!selected.isEmpty() && !ended.isDone()) {
      sink.deliver(selected);
    }
    if ((atEnd || !selected.isEmpty()) && poll.complete(selected.size())) {
      credit = 0;
    }
    reading = false;
    read();
  }

  private List<ReceivedMessage> select(PeekQueueResponse page) {
    Predicate<Message> selector = options.stream().selector();
    List<ReceivedMessage> selected = new ArrayList<>();
    for (PeekedRecord each : page.getRecordsList()) {
      if (selected.size() == credit) {
        atEnd = false;
        return selected;
      }
      long offset = each.getRecord().getOffset();
      position =
          QueuePosition.newBuilder()
              .setPartition(each.getPartition())
              .setOffset(offset + 1)
              .build();
      Message message = Message.of(each.getRecord(), queue());
      if (each.getState().getState() != QueueRecordState.State.DELAYED
          && (selector == null || selector.test(message))) {
        var at = new ReceivedMessage.Position(queue(), id, each.getPartition(), offset);
        selected.add(
            new StreamDelivery(source, at, each.getRecord().getTimestampMillis(), 1, message));
      }
    }
    if (page.hasNext()) {
      position = page.getNext();
      atEnd = false;
    }
    return selected;
  }
}
