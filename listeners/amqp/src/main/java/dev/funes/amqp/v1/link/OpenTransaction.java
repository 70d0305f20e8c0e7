package dev.funes.amqp.v1.link;

import dev.funes.amqp.v1.message.InboundMessage;
import dev.funes.broker.quota.TransactionReplay;
import dev.funes.broker.quota.UncommittedMessages;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.AtomicCommit;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.MessageOperations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

/**
 * What a client has sent and settled in a transaction. Nothing takes effect before the commit. Only
 * the event loop calls it.
 */
public final class OpenTransaction {
  private static final int HEAP_BYTES = 1_024;
  private static final int CHECKED_ADDRESSES_MAX = 100;

  private final ConnectionContext connection;
  private final UncommittedMessages messages;
  private final Map<NodeAddress, Publication> addresses = new HashMap<>();
  private final Set<ConsumerOutcomes> consumers = new LinkedHashSet<>();
  private @Nullable Throwable failure;
  private CompletableFuture<Void> accepted = ConnectionContext.DONE;
  private final List<Runnable> rollBackActions = new ArrayList<>();
  private BooleanSupplier mayHaveEffects = () -> false;
  private long countedBytes;

  public OpenTransaction(ConnectionContext connection) {
    this.connection = connection;
    this.messages = new UncommittedMessages(connection.output().spool());
  }

  /** Keeps a message until the commit. Throws if it is invalid or exceeds a limit. */
  public void add(Publication publication, InboundMessage decoded, byte[] payload) {
    NodeAddress to = publication.to();
    GatewayLimits.requireKey("an exchange name", to.exchange());
    GatewayLimits.requireKey("a routing key", to.routingKey(), to.exchange());
    var _ = publication.convert(connection, decoded);
    messages
        .add(publication.encode(), payload)
        .ifPresent(limit -> {
          throw new GatewayException(GatewayException.Kind.LIMIT, limit);
        });
    if (addresses.size() < CHECKED_ADDRESSES_MAX) {
      addresses.put(to, publication);
    }
    countHeap();
  }

  void enlist(ConsumerOutcomes consumer) {
    consumers.add(consumer);
  }

  /** The link of a consumer has ended, and has given back its messages. */
  void lose(ConsumerOutcomes consumer) {
    consumers.remove(consumer);
    fail(
        new Amqp10Exception(
            AmqpError.ILLEGAL_STATE, "the link of a consumer ended before the commit"));
  }

  /** Makes the commit wait for a message, and fail with it. Clients do neither themselves. */
  void dependOn(CompletableFuture<?> outcome) {
    accepted = CompletableFuture.allOf(accepted, outcome);
  }

  /** Adds an action for a rollback, which can also follow the settlements of a commit. */
  void onRollBack(Runnable action) {
    rollBackActions.add(action);
  }

  /** Makes the commit fail. */
  void fail(Throwable cause) {
    failure = failure == null ? cause : failure;
  }

  /** After a failure, the messages that the client has consumed are delivered again. */
  public CompletableFuture<Void> commit() {
    Executor loop = connection.loop();
    boolean sends = !messages.isEmpty();
    return accepted
        .thenComposeAsync(_ -> checkAddresses(), loop)
        .thenCompose(_ -> sends ? connection.gateway().capacity() : ConnectionContext.DONE)
        .thenComposeAsync(_ -> unlessFailed(this::run), loop)
        .exceptionallyComposeAsync(
            cause ->
                Futures.ended(rollBack())
                    .thenCompose(_ -> CompletableFuture.failedFuture(explain(cause))),
            loop);
  }

  public CompletableFuture<Void> rollBack() {
    CompletableFuture<Void> requeued = end(connection.gateway(), false);
    rollBackActions.forEach(Runnable::run);
    return requeued;
  }

  void countHeap() {
    count(HEAP_BYTES * (1L + addresses.size()) + messages.heapBytes());
  }

  /** Finds a missing queue or permission while a complete rollback is still possible. */
  private CompletableFuture<Void> checkAddresses() {
    return Futures.all(
        addresses.values().stream().map(each -> each.check(connection.gateway())).toList());
  }

  private CompletableFuture<Void> unlessFailed(Supplier<CompletableFuture<Void>> step) {
    return failure == null ? step.get() : CompletableFuture.failedFuture(failure);
  }

  private CompletableFuture<Void> run() {
    AtomicCommit commit = connection.gateway().newCommit();
    mayHaveEffects = commit::mayHaveEffects;
    return commit.run(this::replay);
  }

  private CompletableFuture<Void> replay(MessageOperations target) {
    return TransactionReplay.run(messages, connection.loop(), stored -> publish(target, stored))
        .thenComposeAsync(_ -> unlessFailed(() -> end(target, true)), connection.loop());
  }

  private TransactionReplay.Step publish(
      MessageOperations target, UncommittedMessages.Loaded stored) {
    Publication publication = Publication.decode(stored.head());
    CompletableFuture<Void> result =
        publication
            .publish(connection, target, InboundMessage.decode(stored.body()))
            .thenAccept(routed -> {
              if (!routed) {
                throw new Amqp10Exception(
                    AmqpError.NOT_FOUND, "a message to " + publication.to() + " reached no queue");
              }
            });
    return new TransactionReplay.Step(target.capacity(), result);
  }

  private CompletableFuture<Void> end(MessageOperations target, boolean commits) {
    messages.clear();
    count(0);
    List<ConsumerOutcomes> enlisted = List.copyOf(consumers);
    consumers.clear();
    return Futures.all(
        enlisted.stream().map(consumer -> consumer.discharge(this, target, commits)).toList());
  }

  /**
   * Qpid JMS reports the condition {@code amqp:transaction:rollback} as a transaction in doubt, and
   * any other as one that was rolled back.
   */
  private Amqp10Exception explain(Throwable cause) {
    Amqp10Exception error = Amqp10Exception.of(cause);
    return mayHaveEffects.getAsBoolean()
        ? new Amqp10Exception(
            TransactionErrors.TRANSACTION_ROLLBACK,
            "the commit may or may not have taken effect: " + error.getMessage())
        : new Amqp10Exception(
            error.toError().getCondition(),
            "the transaction was rolled back: " + error.getMessage());
  }

  private void count(long bytes) {
    connection.memory().countHeap(bytes - countedBytes);
    countedBytes = bytes;
  }
}
