package dev.funes.stomp.session;

import dev.funes.gateway.Futures;
import dev.funes.gateway.GatewayLimits;
import dev.funes.stomp.frame.Frame;
import dev.funes.stomp.frame.Rejections;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The open transactions of a connection. They hold their frames in memory until the commit. */
final class Transactions {
  private static final int OPEN_MAX = 100;
  private static final String HEADER = "transaction";

  private static final class Transaction {
    final List<Supplier<Step>> sends = new ArrayList<>();
    final List<Supplier<Step>> settlements = new ArrayList<>();
    long heapBytes;
  }

  private final SessionContext context;
  private final Map<String, Transaction> open = new HashMap<>();
  private long heapBytes;

  Transactions(SessionContext context) {
    this.context = context;
  }

  Step begin(Frame frame) {
    String name = frame.identifier(HEADER);
    GatewayLimits.require("the open transactions of a connection", open.size() + 1L, OPEN_MAX);
    if (open.putIfAbsent(name, new Transaction()) != null) {
      throw Rejections.invalid("the transaction " + Rejections.quoted(name) + " has already begun");
    }
    return Step.DONE;
  }

  /** Runs the action of a frame now, or when the transaction that the frame names is committed. */
  Step runOrAdd(Frame frame, Supplier<Step> action) {
    if (frame.header(HEADER) == null) {
      return action.get();
    }
    Transaction transaction = find(frame);
    GatewayLimits.require(
        "the bytes of a connection's open transactions (connection-bytes-max)",
        heapBytes + frame.heapBytes(),
        context.limits().connectionBytesMax());
    heapBytes += frame.heapBytes();
    transaction.heapBytes += frame.heapBytes();
    (frame.command() == StompCommand.SEND ? transaction.sends : transaction.settlements)
        .add(action);
    return Step.DONE;
  }

  /**
   * Stores all messages before it settles any, so that a failure can repeat input but not lose it.
   */
  Step commit(Frame frame) {
    Transaction transaction = find(frame);
    open.remove(frame.required(HEADER));
    return Step.blocking(
        context
            .then(runAll(transaction.sends), _ -> runAll(transaction.settlements))
            .thenRunAsync(() -> heapBytes -= transaction.heapBytes, context.loop()));
  }

  Step abort(Frame frame) {
    heapBytes -= find(frame).heapBytes;
    open.remove(frame.required(HEADER));
    return Step.DONE;
  }

  long heapBytes() {
    return heapBytes;
  }

  void clear() {
    open.clear();
  }

  private Transaction find(Frame frame) {
    String name = frame.required(HEADER);
    Transaction transaction = open.get(name);
    if (transaction == null) {
      throw Rejections.invalid("the transaction " + Rejections.quoted(name) + " is not open");
    }
    return transaction;
  }

  private CompletableFuture<Void> runAll(List<Supplier<Step>> actions) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    runRest(actions.iterator(), new ArrayList<>(), done);
    return done;
  }

  private void runRest(
      Iterator<Supplier<Step>> actions,
      List<CompletableFuture<?>> results,
      CompletableFuture<Void> done) {
    while (actions.hasNext()
        && (results.isEmpty() || !results.getLast().isCompletedExceptionally())) {
      Step step = actions.next().get();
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
