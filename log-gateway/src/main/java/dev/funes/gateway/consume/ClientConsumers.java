package dev.funes.gateway.consume;

import dev.funes.concurrent.Futures;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GetResult;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.gateway.declare.QueueHandle;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one client, and the messages that it has not settled. Thread-safe. */
public final class ClientConsumers {
  /** A client that gets from more queues than this opens their sessions again. */
  private static final int GETTERS_MAX = 100;

  private final Executor executor;

  // Guarded by this.
  private final Set<ConsumerHolder> holders = new HashSet<>();
  private final Map<QueueHandle, ConsumerHolder> getters = new LinkedHashMap<>();

  public ClientConsumers(Executor executor) {
    this.executor = executor;
  }

  public CompletableFuture<ConsumerSubscription> subscribe(
      QueueHandle queue, ConsumerOptions options, MessageSink sink) {
    ConsumerHolder holder = add(queue, options, sink);
    return holder.open().thenApply(_ -> holder);
  }

  public CompletableFuture<Optional<GetResult>> get(QueueHandle queue) {
    ConsumerHolder getter;
    ConsumerHolder evicted = null;
    boolean isNew;
    synchronized (this) {
      getter = getters.remove(queue);
      isNew = getter == null;
      if (getter == null) {
        getter = add(queue, ConsumerOptions.of(false), null);
      }
      getters.put(queue, getter);
      if (getters.size() > GETTERS_MAX) {
        evicted = getters.remove(getters.keySet().iterator().next());
      }
    }
    if (evicted != null) {
      var _ = evicted.cancel();
    }
    if (isNew) {
      var _ = getter.open(); // A failure also fails take().
      return getter.take();
    }
    ConsumerHolder reused = getter;
    return queue.requireRead().thenCompose(_ -> reused.take());
  }

  public CompletableFuture<Void> settle(List<ReceivedMessage> messages, Disposition disposition) {

    Set<CompletableFuture<Void>> requests = Collections.newSetFromMap(new IdentityHashMap<>(1));
    for (ReceivedMessage message : messages) {
      if (!message.isFromStream()) {
        requests.add(((UnsettledDelivery) message).settle(disposition));
      }
    }
    return Futures.all(requests);
  }

  /** Never fails. */
  public CompletableFuture<Void> close() {
    List<ConsumerHolder> all;
    synchronized (this) {
      all = List.copyOf(holders);
    }
    return Futures.all(all.stream().map(ConsumerHolder::close).toList());
  }

  private synchronized ConsumerHolder add(
      QueueHandle queue, ConsumerOptions options, @Nullable MessageSink sink) {
    ConsumerHolder holder = new ConsumerHolder(queue, options, sink, executor, this::remove);
    holders.add(holder);
    return holder;
  }

  private synchronized void remove(ConsumerHolder holder) {
    holders.remove(holder);
    getters.remove(holder.handle(), holder);
  }
}
