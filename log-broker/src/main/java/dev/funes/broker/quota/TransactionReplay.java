package dev.funes.broker.quota;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.concurrent.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Executes the messages of a transaction in order, with back-pressure, and stops at the first
 * failure. Its steps run on the event loop that owns the messages.
 */
public final class TransactionReplay {
  /** Limits the results that wait, because settlements have no other back-pressure. */
  private static final int RESULTS_MAX = 10_000;

  /**
   * The progress of one message.
   *
   * @param next completes when the next message may start
   * @param result completes when the message has taken effect
   */
  public record Step(CompletableFuture<?> next, CompletableFuture<?> result) {}

  private final UncommittedMessages messages;
  private final Executor loop;
  private final Function<UncommittedMessages.Loaded, Step> action;
  private final List<CompletableFuture<?>> results = new ArrayList<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  private TransactionReplay(
      UncommittedMessages messages,
      Executor loop,
      Function<UncommittedMessages.Loaded, Step> action) {
    this.messages = messages;
    this.loop = loop;
    this.action = action;
  }

  /** Completes when all messages have taken effect. The caller clears them only after that. */
  public static CompletableFuture<Void> run(
      UncommittedMessages messages,
      Executor loop,
      Function<UncommittedMessages.Loaded, Step> action) {
    TransactionReplay replay = new TransactionReplay(messages, loop, action);
    replay.after(completedFuture(null));
    return replay.done;
  }

  private void after(CompletableFuture<?> wait) {
    var _ =
        wait.thenRunAsync(this::proceed, loop)
            .exceptionally(failure -> {
              done.completeExceptionally(failure);
              return null;
            });
  }

  private void proceed() {
    while (!messages.isEmpty()
        && results.size() < RESULTS_MAX
        && (results.isEmpty() || !results.getLast().isCompletedExceptionally())) {
      CompletableFuture<UncommittedMessages.Loaded> taken = messages.take();
      CompletableFuture<Void> next =
          taken.isDone() ? execute(taken.join()) : taken.thenComposeAsync(this::execute, loop);
      if (next.state() != Future.State.SUCCESS) {
        after(next);
        return;
      }
    }
    if (results.isEmpty()) {
      done.complete(null);
    } else {
      after(Futures.all(List.copyOf(results)));
      results.clear();
    }
  }

  private CompletableFuture<Void> execute(UncommittedMessages.Loaded stored) {
    Step step = action.apply(stored);
    Runnable release = stored.release();
    results.add(step.result());
    var _ = step.result().whenComplete((_, _) -> release.run());
    return Futures.ended(step.next());
  }
}
