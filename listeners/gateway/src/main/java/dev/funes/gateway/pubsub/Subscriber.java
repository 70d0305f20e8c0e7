package dev.funes.gateway.pubsub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.quota.Throttle;
import dev.funes.gateway.Caller;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.TopicDelivery;
import dev.funes.gateway.TopicSession;
import dev.funes.gateway.TopicSink;
import dev.funes.gateway.TopicSubscription;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredProgress.Delivery;
import dev.funes.proto.v1.StoredProgress.RetainedScan;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link Outbox} of one session to its feed and its sink. Thread-safe, but subscribing
 * and unsubscribing must not overlap. It calls its session and its sink without holding its lock.
 */
public final class Subscriber {
  /** The session that owns a subscriber. */
  public interface Owner {
    /** Completes when the current state is stored, and at once if the session is not persistent. */
    CompletableFuture<Void> save();

    void fail(GatewayException cause);
  }

  private final Feeds node;
  private final Caller caller;
  private final Resource topic;
  private final TopicSink sink;
  private final Owner owner;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  // Guarded by this.
  private final Outbox outbox;
  private final List<Integer> releases = new ArrayList<>(0);
  private @Nullable Feed feed;
  private long changes;

  /** The position must not move, because the start of a new subscription is not known yet. */
  private boolean subscribing;

  /** Nothing is sent until a save, a read of retained messages or a quota delay has ended. */
  private boolean waiting;

  private boolean catchingUp;
  private boolean started;
  private boolean closed;

  /**
   * Creates a subscriber without subscriptions.
   *
   * @param self the value of {@link TopicRecord#PUBLISHER_HEADER} in the session's own messages
   */
  public Subscriber(
      Feeds node, Caller caller, SessionSpec spec, String self, TopicSink sink, Owner owner) {
    this.node = node;
    this.caller = caller;
    this.topic = Resource.topic(caller.exchangeTopic(TopicSession.EXCHANGE));
    this.sink = sink;
    this.owner = owner;
    this.outbox =
        new Outbox(
            new Subscriptions(spec.dialect(), self),
            new InFlight(spec.inFlightMax()),
            new Backlog(node.bufferedBytes));
  }

  /** Continues a stored session. */
  public CompletableFuture<Void> restore(
      List<StoredSubscriptions.Entry> entries, StoredProgress progress) {
    if (entries.isEmpty() && progress.getDeliveriesCount() == 0) {
      return completedFuture(null);
    }
    return caller
        .require(Operation.READ, topic)
        .thenCompose(_ -> node.join(caller.virtualHost(), this))
        .thenAcceptAsync(
            joined -> {
              synchronized (this) {
                attach(joined);
                outbox.restore(entries, progress, progress.getTopicId() == joined.topicId());
                releases.addAll(outbox.inFlight.receivedIds());
                node.meters.subscriptions.addAndGet(entries.size());
                joined.add(this, entries.stream().map(each -> words(each.getPattern())).toList());
              }
            },
            node.thread);
  }

  public CompletableFuture<Void> subscribe(List<TopicSubscription> added) {
    Feed current;
    synchronized (this) {
      outbox.subscriptions.validate(added);
      subscribing = true;
      current = feed;
    }
    // The feed matches the patterns before their start is asked for, so it misses nothing after it.
    return caller
        .require(Operation.READ, topic)
        .thenCompose(
            _ -> current != null ? completedFuture(current) : node.join(caller.virtualHost(), this))
        .thenComposeAsync(joined -> register(joined, added).endOffset(), node.thread)
        .thenAccept(endOffset -> activate(added, endOffset))
        .whenComplete((_, _) -> change(() -> subscribing = false));
  }

  public synchronized List<Boolean> unsubscribe(List<String> patterns) {
    List<Boolean> existed = new ArrayList<>();
    Feed current = feed;
    for (String pattern : patterns) {
      existed.add(!closed && outbox.unsubscribe(pattern));
      if (existed.getLast() && current != null) {
        node.meters.subscriptions.decrementAndGet();
        node.thread.execute(() -> current.remove(this, words(pattern)));
      }
    }
    return existed;
  }

  public void resume() {
    synchronized (this) {
      started = true;
    }
    schedule();
  }

  public void acknowledge(int id) {
    change(() -> outbox.inFlight.remove(id));
    schedule();
  }

  public synchronized boolean received(int id) {
    boolean isKnown = outbox.inFlight.received(id);
    if (isKnown && !releases.contains(id)) {
      releases.add(id);
      changes++;
      schedule();
    }
    return isKnown;
  }

  public synchronized void redeliver(int id) {
    if (outbox.inFlight.resend(id)) {
      outbox.backlog.rewind(outbox.inFlight.firstResendOffset());
      schedule();
    }
  }

  public synchronized boolean hasNoLocal() {
    return outbox.subscriptions.hasNoLocal();
  }

  /** Grows whenever the stored form changes, except for a position that only skips records. */
  public synchronized long changes() {
    return changes;
  }

  /** Returns the stored form, as of one moment. */
  public synchronized StoredProgress.Builder store(
      StoredSubscriptions.@Nullable Builder subscriptions) {
    if (subscriptions != null) {
      subscriptions.addAllEntries(outbox.subscriptions.entries());
    }
    if (feed == null) {
      return StoredProgress.newBuilder();
    }
    advance(feed);
    return outbox.progress().setTopicId(feed.topicId());
  }

  /** Ends delivery. The state can still be stored. */
  public synchronized void close() {
    Feed current = feed;
    if (!closed && current != null) {
      advance(current);
      outbox.backlog.rewind(Long.MAX_VALUE);
      node.meters.subscriptions.addAndGet(-outbox.subscriptions.size());
      node.thread.execute(() -> current.leave(this));
    }
    closed = true;
  }

  synchronized void offer(List<TopicRecord> matched) {
    if (outbox.backlog.follows()) {
      outbox.backlog.offer(matched);
      schedule();
    }
  }

  /** Returns false if the subscriber still waits for another page. */
  synchronized boolean catchUp(Page page, List<TopicRecord> matched) {
    catchingUp =
        !closed
            && feed != null
            && !outbox.backlog.catchUp(page, outbox.withResends(page, matched), feed.position());
    if (!catchingUp) {
      schedule();
    }
    return !catchingUp;
  }

  synchronized long unreadOffset() {
    return outbox.backlog.unread();
  }

  void fail(GatewayException cause) {
    owner.fail(cause);
  }

  private List<String> words(String pattern) {
    return outbox.subscriptions.words(pattern);
  }

  private void attach(Feed joined) {
    if (closed) {
      joined.leave(this);
      throw new GatewayException(GatewayException.Kind.UNAVAILABLE, "the session is closed");
    }
    feed = joined;
  }

  private synchronized Feed register(Feed joined, List<TopicSubscription> added) {
    boolean isFirst = feed == null;
    attach(joined);
    joined.add(this, added.stream().map(each -> words(each.pattern())).toList());
    if (isFirst) {
      long start = joined.position();
      outbox.backlog.start(start, Long.MAX_VALUE);
      outbox.backlog.catchUp(new Page(start, start, List.of()), List.of(), start);
    }
    return joined;
  }

  private synchronized void activate(List<TopicSubscription> added, long endOffset) {
    int before = outbox.subscriptions.size();
    boolean hasRetained = caller.virtualHost().equals(RetainedMessages.VIRTUAL_HOST);
    added.forEach(each -> outbox.subscribe(each, endOffset, hasRetained));
    node.meters.subscriptions.addAndGet(closed ? 0 : outbox.subscriptions.size() - before);
  }

  private void advance(Feed current) {
    if (!subscribing && !closed) {
      outbox.backlog.advance(current.position());
    }
  }

  private synchronized void change(Runnable change) {
    change.run();
    changes++;
  }

  /** Sends what is due, on the sink's executor. */
  public void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      later(this::pump);
    }
  }

  private void later(Runnable task) {
    try {
      sink.executor().execute(task);
    } catch (RejectedExecutionException stopping) {
      // The listener is closing its connections.
    }
  }

  private void pump() {
    scheduled.set(false);
    boolean isReady = sink.isReady();
    List<Integer> released;
    List<TopicDelivery> batch;
    synchronized (this) {
      if (!started || closed || waiting || feed == null) {
        return;
      }
      released = List.copyOf(releases);
      releases.clear();
      boolean takes = isReady && !subscribing;
      batch = takes ? outbox.take(node.clock.millis()) : List.of();
      if (batch.isEmpty() && released.isEmpty()) {
        if (takes && outbox.inFlight.hasRoom()) {
          readMore(feed);
        }
        return;
      }
      changes++;
      waiting = true;
    }
    // After a crash, a message of QoS 2 must be sent with the same id, and never after its release.
    boolean saves = !released.isEmpty() || batch.stream().anyMatch(each -> each.qos() == 2);
    after(saves ? owner.save() : completedFuture(null), _ -> send(released, batch));
  }

  private void send(List<Integer> released, List<TopicDelivery> batch) {
    if (!released.isEmpty()) {
      sink.release(released);
    }
    Throttle quota = caller.context().fetchThrottle();
    if (!batch.isEmpty()) {
      sink.deliver(batch);
      node.meters.delivered.increment(batch.size());
      if (quota.isLimited()) {
        quota.charge(batch.stream().map(TopicDelivery::message).mapToLong(Subscriber::bytes).sum());
      }
    }
    after(quota.whenAllowed(() -> {}), _ -> proceed(() -> {}));
  }

  private static long bytes(Message message) {
    return message.routingKey().length() + (message.value() == null ? 0L : message.value().length);
  }

  /** Starts the read that the outbox waits for, if any. */
  private void readMore(Feed current) {
    Delivery repeated = outbox.inFlight.nextRetainedResend();
    RetainedScan scan = outbox.dueScan();
    if (repeated != null) {
      waiting = true;
      later(
          () ->
              after(
                  node.retained.get(repeated.getRetainedKey()),
                  found -> proceed(() -> outbox.retainedReread(repeated, found))));
    } else if (scan != null) {
      waiting = true;
      long offset = current.retainedEnd(scan.getUntilOffset());
      later(
          () ->
              after(
                  node.retained.scan(
                      words(scan.getPattern()), scan.getFrom(), current.topicId(), offset),
                  found -> proceed(() -> outbox.retainedRead(scan, found))));
    } else if (!catchingUp && !outbox.backlog.follows() && outbox.backlog.peek() == null) {
      catchingUp = true;
      node.thread.execute(() -> current.catchUp(this));
    }
  }

  private void proceed(Runnable update) {
    synchronized (this) {
      update.run();
      waiting = false;
    }
    schedule();
  }

  /** Continues on the sink's executor, if the session is still open and may read the topic. */
  private <T> void after(CompletableFuture<T> operation, Consumer<T> next) {
    CompletableFuture<T> allowed =
        caller.allows(Operation.READ, topic)
            ? operation
            : caller.require(Operation.READ, topic).thenCompose(_ -> operation);
    var _ =
        allowed
            .thenAcceptAsync(
                result -> {
                  if (isOpen()) {
                    next.accept(result);
                  }
                },
                allowed.isDone() ? Runnable::run : this::later)
            .exceptionally(
                failure -> {
                  owner.fail(GatewayException.from(failure));
                  return null;
                });
  }

  private synchronized boolean isOpen() {
    return !closed;
  }
}
