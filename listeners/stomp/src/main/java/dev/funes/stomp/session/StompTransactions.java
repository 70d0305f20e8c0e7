package dev.funes.stomp.session;

import dev.funes.broker.quota.LargeRequests;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayLimits;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The open transactions of a connection. They hold their frames in memory until the commit. */
final class StompTransactions {
  private static final int OPEN_MAX = 100;
  private static final String HEADER = "transaction";

  private static final class Transaction {
    final List<Supplier<FrameProgress>> sends = new ArrayList<>();
    final List<Supplier<FrameProgress>> settlements = new ArrayList<>();
    long heapBytes;
    long largestBytes;
  }

  private final SessionContext context;
  private final Map<String, Transaction> open = new HashMap<>();
  private long heapBytes;

  StompTransactions(SessionContext context) {
    this.context = context;
  }

  FrameProgress begin(ClientFrame frame) {
    String name = frame.identifier(HEADER);
    GatewayLimits.require("the open transactions of a connection", open.size() + 1L, OPEN_MAX);
    if (open.putIfAbsent(name, new Transaction()) != null) {
      throw StompRejections.invalid(
          "the transaction " + StompRejections.quoted(name) + " has already begun");
    }
    return FrameProgress.DONE;
  }

  /** Runs the action of a frame now, or when the transaction that the frame names is committed. */
  FrameProgress runOrAdd(ClientFrame frame, Supplier<FrameProgress> action) {
    if (frame.header(HEADER) == null) {
      return action.get();
    }
    Transaction transaction = find(frame);
    if (frame.heapBytes() >= LargeRequests.BYTES_MIN) {
      transaction.largestBytes = Math.max(transaction.largestBytes, frame.heapBytes());
    }
    // One large message does not count, so that a transaction can hold any message.
    GatewayLimits.require(
        "the bytes of a connection's open transactions (connection-bytes-max)",
        heapBytes + frame.heapBytes() - transaction.largestBytes,
        context.limits().connectionBytesMax());
    heapBytes += frame.heapBytes();
    transaction.heapBytes += frame.heapBytes();
    (frame.command() == StompCommand.SEND ? transaction.sends : transaction.settlements)
        .add(action);
    return FrameProgress.DONE;
  }

  /**
   * Stores all messages before it settles any, so that a failure can repeat input but not lose it.
   */
  FrameProgress commit(ClientFrame frame) {
    Transaction transaction = find(frame);
    open.remove(frame.required(HEADER));
    return FrameProgress.blocking(
        context
            .then(runAll(transaction.sends), _ -> runAll(transaction.settlements))
            .thenRunAsync(() -> heapBytes -= transaction.heapBytes, context.loop()));
  }

  FrameProgress abort(ClientFrame frame) {
    heapBytes -= find(frame).heapBytes;
    open.remove(frame.required(HEADER));
    return FrameProgress.DONE;
  }

  long heapBytes() {
    return heapBytes;
  }

  void clear() {
    open.clear();
  }

  private Transaction find(ClientFrame frame) {
    String name = frame.required(HEADER);
    Transaction transaction = open.get(name);
    if (transaction == null) {
      throw StompRejections.invalid(
          "the transaction " + StompRejections.quoted(name) + " is not open");
    }
    return transaction;
  }

  private CompletableFuture<Void> runAll(List<Supplier<FrameProgress>> actions) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    runRest(actions.iterator(), new ArrayList<>(), done);
    return done;
  }

  private void runRest(
      Iterator<Supplier<FrameProgress>> actions,
      List<CompletableFuture<?>> results,
      CompletableFuture<Void> done) {
    while (actions.hasNext()
        && (results.isEmpty() || !results.getLast().isCompletedExceptionally())) {
      FrameProgress step = actions.next().get();
      results.add(step.result());
      if (!step.next().isDone()) {
        var _ =
            step.next()
                .whenComplete(
                    (_, _) -> context.loop().execute(() -> runRest(actions, results, done)));
        return;
      }
    }
    var _ =
        Futures.all(results)
            .whenComplete(
                (_, failure) -> {
                  var _ =
                      failure == null ? done.complete(null) : done.completeExceptionally(failure);
                });
  }
}
