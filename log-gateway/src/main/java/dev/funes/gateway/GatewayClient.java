package dev.funes.gateway;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations of one connection, with the access rules and quotas of its principal. Names are
 * those that the client uses; the default exchange has the empty name.
 *
 * <p>Thread-safe. No method blocks or throws. A future fails with a cause that {@link
 * GatewayException#from} explains, and may complete on any thread, including the caller's.
 */
public interface GatewayClient extends MessageOperations {
  /** Creates the exchange, unless an equivalent one exists. */
  CompletableFuture<Void> declareExchange(ExchangeSpec exchange);

  /** Fails with NOT_FOUND unless the exchange exists. */
  CompletableFuture<Void> checkExchange(String name);

  /** Succeeds if the exchange does not exist. */
  CompletableFuture<Void> deleteExchange(String name, boolean ifUnused);

  /** Returns the operations on subscribers, which are bindings with filter policies. */
  NotificationApi notifications();

  SubscriberApi subscribers();

  /** Creates the queue, unless an equivalent one exists. An empty name is replaced by a new one. */
  CompletableFuture<QueueStatus> declareQueue(QueueSpec queue);

  /**
   * Takes an advisory lock on the name of a queue until this client closes, or fails with LOCKED.
   * It needs the permission to consume from the queue, and counts as an exclusive queue. A holder
   * whose node does not respond loses it.
   *
   * @return false if the client already had the lock
   */
  CompletableFuture<Boolean> lockQueue(String name);

  /** Does nothing unless this client has the lock. */
  CompletableFuture<Void> unlockQueue(String name);

  /** Fails with NOT_FOUND unless the queue exists. */
  CompletableFuture<QueueStatus> checkQueue(String name);

  /** Fails as {@link #checkQueue} does. */
  CompletableFuture<QueueDeclaration> queueDeclaration(String name);

  /** Returns the number of messages that the queue had; 0 if it does not exist. */
  CompletableFuture<Long> deleteQueue(String name, boolean ifUnused, boolean ifEmpty);

  /** Returns the number of messages removed. */
  CompletableFuture<Long> purge(String queue);

  /** Succeeds if the binding exists. */
  CompletableFuture<Void> bind(BindingSpec binding);

  /** Succeeds if the binding does not exist. */
  CompletableFuture<Void> unbind(BindingSpec binding);

  /**
   * Returns the bindings that differ from this one at most in their arguments. Needs the
   * permissions to unbind it.
   */
  CompletableFuture<List<BindingSpec>> bindingsLike(BindingSpec binding);

  /**
   * Fails unless the client may publish with this key, and the exchange exists. For the default
   * exchange, the queue must exist.
   */
  CompletableFuture<Void> checkPublish(String exchange, String routingKey);

  /** Like {@link #publish}, and returns where the message, or its first version, is stored. */
  CompletableFuture<PublishResult> publishAndLocate(Message message, List<String> moreRoutingKeys);

  /**
   * Stores a message that has waited in another broker in one stored queue, even if that is full.
   * The message keeps its exchange and routing keys, but is not routed by them. Requires ALTER on
   * the cluster, because nothing verifies its origin. Otherwise like {@link #publish}.
   *
   * @return true; it fails with NOT_FOUND if there is no such queue
   */
  CompletableFuture<Boolean> importMessage(String queue, Message message);

  /** Adds a consumer, without credit. It reads a stream as its {@link StreamOptions} say. */
  CompletableFuture<ConsumerSubscription> subscribe(
      String queue, ConsumerOptions options, MessageSink sink);

  /**
   * For a protocol without offsets, whose clients could not resume a stream. Fails with INVALID for
   * one.
   */
  CompletableFuture<ConsumerSubscription> subscribe(
      String queue, boolean exclusive, MessageSink sink);

  /**
   * Adds a consumer, without credit, that gets copies of the messages that wait in a stored queue.
   */
  CompletableFuture<ConsumerSubscription> browse(
      String queue, ConsumerOptions options, MessageSink sink);

  /** Adds a consumer of direct replies, without credit. Its queue name is the reply address. */
  CompletableFuture<ConsumerSubscription> subscribeToReplies(MessageSink sink);

  /**
   * Opens a session for topic subscriptions, which delivers nothing until it is resumed. Fails with
   * ACCESS_DENIED if the name belongs to another principal. Only the virtual host {@code /} has
   * named sessions, wills and retained messages.
   */
  CompletableFuture<TopicSession> openSession(SessionSpec spec, TopicSink sink);

  /** Takes one message, which the caller must settle. Empty if none is ready. */
  CompletableFuture<Optional<GetResult>> get(String queue);

  /** Returns a commit, which the caller must run at once. */
  AtomicCommit newCommit();

  /**
   * Completes pending publishes and settlements, releases unsettled messages, and deletes the
   * client's exclusive queues. Never fails.
   */
  CompletableFuture<Void> close();

  /** True if the exchange is of the type x-delayed-message, or not known to this node yet. */
  boolean isDelayedExchange(String name);
}
