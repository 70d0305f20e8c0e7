package dev.funes.gateway.commit;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.AppendResult;
import dev.funes.broker.Appender;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** An {@link Appender} for the commits of all clients of one listener. Thread-safe. */
final class SharedAppender implements AutoCloseable {
  private final RequestContext context;
  private final Appender appender;
  private final Executor executor;

  /** Completes when the last batch has its place in the order. */
  private CompletableFuture<Void> queued = CompletableFuture.completedFuture(null);

  SharedAppender(ListenerContext node, RequestContext context) {
    this.context = context;
    this.appender = node.broker().log().openAppender(context);
    this.executor = node.executor();
  }

  /** Completes with the offset of the batch. */
  synchronized CompletableFuture<Long> append(AppendRequest request) {
    CompletableFuture<Void> previous = queued;
    CompletableFuture<Void> own = new CompletableFuture<>();
    queued = own;
    return previous
        .thenComposeAsync(
            _ -> appender.append(context, request, () -> own.complete(null)), executor)
        .whenComplete((_, _) -> own.complete(null))
        .thenApply(result ->
            switch (result) {
              case AppendResult.Appended appended -> appended.baseOffset();
              case AppendResult.Failed failed -> throw new BrokerException(failed.error());
            });
  }

  @Override
  public void close() {
    appender.close();
    context.connection().close();
  }
}
