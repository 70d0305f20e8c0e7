package dev.funes.gateway.commit;

import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.NodeId;
import dev.funes.gateway.publish.MessageDispatcher;
import io.micrometer.core.instrument.Counter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** What the atomic commits of a node share. Thread-safe. */
public final class NodeCommits implements AutoCloseable {
  private static final int DEFERRED_BYTES_MAX = 16 << 20;

  final ListenerContext context;
  final RequestContext own;
  final NodeId self;

  final CommitRelays relays;
  final Counter committed;
  final Counter rolledBack;
  final Counter inDoubt;

  /** The bytes of the copies that may wait in memory for the rest of their commits. */
  final Semaphore deferredBytes = new Semaphore(DEFERRED_BYTES_MAX);

  private final CommitNode node;
  private final TransactionalIds ids;
  private final Function<String, RequestContext> contexts;
  private final Map<String, SharedAppender> appenders = new ConcurrentHashMap<>();

  /**
   * @param contexts opens a connection with the node's authority for a listener
   */
  public NodeCommits(
      ListenerContext context,
      RequestContext own,
      int self,
      Function<String, RequestContext> contexts) {
    this.context = context;
    this.own = own;
    this.contexts = contexts;
    this.self = new NodeId(self);
    this.node = new LiveCommitNode(context, own, this.self);
    this.ids = new TransactionalIds(node);
    this.relays =
        new CommitRelays(context.broker(), own, () -> appender(MessageDispatcher.LISTENER));
    this.committed = counter("committed");
    this.rolledBack = counter("rolled_back");
    this.inDoubt = counter("in_doubt");
  }

  NodeTransaction newTransaction(String listener, int client) {
    return new NodeTransaction(node, ids, appender(listener)::append, client);
  }

  @Override
  public void close() {
    relays.close();
    appenders.values().forEach(SharedAppender::close);
  }

  private SharedAppender appender(String listener) {
    return appenders.computeIfAbsent(
        listener, _ -> new SharedAppender(context, contexts.apply(listener)));
  }

  private Counter counter(String result) {
    return Counter.builder("gateway.commits")
        .description("Atomic commits of JMS, AMQP and STOMP clients")
        .tag("result", result)
        .register(context.broker().metrics().registry());
  }
}
