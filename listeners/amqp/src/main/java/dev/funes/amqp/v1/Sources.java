package dev.funes.amqp.v1;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.amqp.v1.filter.SourceFilters;
import dev.funes.amqp.v1.jms.DestinationKind;
import dev.funes.amqp.v1.jms.JmsDestination;
import dev.funes.amqp.v1.jms.OlderAddresses;
import dev.funes.amqp.v1.jms.TopicSource;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.AttachedLink;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.ConsumerLink;
import dev.funes.amqp.v1.link.LinkSource;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.amqp.v1.link.SessionContext;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.StreamOffset;
import dev.funes.gateway.StreamOptions;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.jspecify.annotations.Nullable;

/** Resolves the links on which the client of one connection receives. */
final class Sources {
  private static final Symbol PRIORITY = Symbol.valueOf("rabbitmq:priority");
  private static final Symbol DIRECT_REPLIES = Symbol.valueOf("rabbitmq:volatile-queue");
  private static final Symbol COPY = Symbol.valueOf("copy");

  private record QueueSource(
      ConsumerSubscription subscription,
      Disposition whenReleased,
      boolean leavesOnlyPrefetched,
      @Nullable DynamicQueue dynamic)
      implements LinkSource {
    @Override
    public CompletableFuture<?> close(boolean closes) {
      return dynamic == null ? ConnectionContext.DONE : dynamic.delete();
    }
  }

  private final ConnectionContext connection;

  Sources(ConnectionContext connection) {
    this.connection = connection;
  }

  /** Sets the link's source. An exception or a failed result refuses the link. */
  CompletableFuture<AttachedLink> attach(SessionContext session, Sender sender) {
    return ConsumerLink.attach(session, sender, sink -> resolve(sender, sink));
  }

  private CompletableFuture<LinkSource> resolve(Sender sender, MessageSink sink) {
    if (sender.getRemoteSource() == null) {
      return TopicSource.resume(connection, sender, sink);
    }
    Source source = sender.getRemoteSource().copy();
    sender.setSource(source);
    int priority = priority(sender);
    if (source.isDynamic()) {
      SourceFilters filters = new SourceFilters(source.getFilter(), connection.clock());
      Symbol[] capabilities = source.getCapabilities();
      boolean isDirect =
          capabilities != null && Arrays.asList(capabilities).contains(DIRECT_REPLIES);
      if (COPY.equals(source.getDistributionMode())
          || (isDirect && !filters.ofQueue().equals(StreamOptions.NONE))) {
        throw Amqp10Exception.unsupported(
            "a filter on direct replies, or the distribution-mode 'copy' on a dynamic source");
      }
      return isDirect
          ? directReplies(sender, sink)
          : dynamic(
              source,
              new ConsumerOptions(false, priority, true)
                  .withStream(filters.ofQueue())
                  .withSelector(filters.soleSelector()),
              sink);
    }
    String address = Objects.toString(source.getAddress(), "");
    JmsDestination from = JmsDestination.of(address, DestinationKind.of(source.getCapabilities()));
    if (from.isTopic() || (OlderAddresses.isSubscription(address) && !from.node().isQueue())) {
      return TopicSource.open(connection, sender, from.node(), priority, sink);
    }
    if (!from.node().isQueue()) {
      throw Amqp10Exception.invalid(
          "the source '%s' must be a queue".formatted(GatewayException.shown(address)));
    }
    return queue(source, from, priority, sink);
  }

  private CompletableFuture<LinkSource> queue(
      Source source, JmsDestination from, int priority, MessageSink sink) {
    SourceFilters filters = new SourceFilters(source.getFilter(), connection.clock());
    StreamOptions stream = filters.ofQueue();
    boolean isJms = DestinationKind.of(source.getCapabilities()) != DestinationKind.UNSPECIFIED;
    if (isJms) {
      // JMS cannot give an offset when it attaches again, so any later start could skip messages.
      stream = stream.withDefaultOffset(StreamOffset.Named.FIRST);
    }
    ConsumerOptions options =
        new ConsumerOptions(false, priority, true)
            .withStream(stream)
            .withSelector(filters.soleSelector());
    boolean browses = COPY.equals(source.getDistributionMode()) && stream.offset() == null;
    // RabbitMQ's clients release a message that has failed, and rely on the delivery limit.
    Disposition released =
        !isJms && source.getAddress().startsWith("/") ? Disposition.REQUEUE : Disposition.RETURN;
    GatewayClient gateway = connection.gateway();
    String name = from.node().routingKey();
    Supplier<CompletableFuture<ConsumerSubscription>> open =
        () ->
            browses ? gateway.browse(name, options, sink) : gateway.subscribe(name, options, sink);
    // A client with an offset expects a stream, whose name a new work queue must not take.
    return (stream.offset() == null ? from.use(connection, open) : open.get())
        .thenApply(subscription -> new QueueSource(subscription, released, isJms, null));
  }

  private static int priority(Sender sender) {
    Map<Symbol, Object> properties = sender.getRemoteProperties();
    Object priority = properties == null ? 0 : properties.getOrDefault(PRIORITY, 0);
    if (!(priority instanceof Number number) || number.doubleValue() != number.intValue()) {
      throw Amqp10Exception.invalid("the link property " + PRIORITY + " must be a 32-bit integer");
    }
    return number.intValue();
  }

  private CompletableFuture<LinkSource> dynamic(
      Source source, ConsumerOptions options, MessageSink sink) {
    return DynamicQueue.create(connection, QueueArguments.NONE, source.getDynamicNodeProperties())
        .thenCompose(queue -> {
          source.setAddress(queue.address().toString());
          return connection
              .gateway()
              .subscribe(queue.name(), options, sink)
              .exceptionallyCompose(
                  failure -> queue.delete().thenCompose(_ -> failedFuture(failure)))
              .thenApply(
                  subscription -> new QueueSource(subscription, Disposition.RETURN, false, queue));
        });
  }

  private CompletableFuture<LinkSource> directReplies(Sender sender, MessageSink sink) {
    return connection
        .gateway()
        .subscribeToReplies(sink)
        .thenApplyAsync(
            subscription -> {
              sender.getSource().setAddress(NodeAddress.ofQueue(subscription.queue()).toString());
              return new QueueSource(subscription, Disposition.RETURN, false, null);
            },
            connection.loop());
  }
}
