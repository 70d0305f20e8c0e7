package dev.funes.amqp.v1;

import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.AttachedLink;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.ConsumerLink;
import dev.funes.amqp.v1.link.ReceivingLink;
import dev.funes.amqp.v1.link.SessionContext;
import dev.funes.amqp.v1.management.ManagementLinks;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import dev.funes.proto.v1.ChannelSummary;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.AMQPPerformativeEnvelopePool;
import org.apache.qpid.protonj2.engine.IncomingAMQPEnvelope;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SessionError;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * One session and its links. The engine sees a detach or an end only after the links have finished
 * their work, so that they can still report outcomes. Only the event loop calls it.
 */
final class SessionLinks {
  private static final int HANDLE_MAX = 1_023;
  private static final int SESSION_HEAP_BYTES = 12 << 10;
  private static final int LINK_HEAP_BYTES = 4 << 10;

  private record Name(Role role, String name) {}

  /**
   * A link that the client has not detached.
   *
   * @param attached null if the link was refused
   */
  private record Entry(Name name, Link<?> link, @Nullable AttachedLink attached, int heapBytes) {}

  private final ConnectionContext connection;
  private final SessionContext context;
  private final Session session;
  private final Sources sources;
  private final Targets targets;
  private final ManagementLinks management;
  private final Map<Long, Entry> byHandle = new HashMap<>();
  private final Set<Name> names = new HashSet<>();
  private final AMQPPerformativeEnvelopePool<IncomingAMQPEnvelope> envelopes =
      AMQPPerformativeEnvelopePool.incomingEnvelopePool();
  private final Runnable unlist;
  private @Nullable Link<?> attaching;
  private long heapBytes;
  private boolean stopping;
  private boolean failed;
  private volatile int unacknowledged;
  private volatile int unconfirmed;

  SessionLinks(
      SessionContext context, Session session, Sources sources, Targets targets, int beginBytes) {
    this.connection = context.connection();
    this.context = context;
    this.session = session;
    this.sources = sources;
    this.targets = targets;
    this.management = new ManagementLinks(context, this::fail);
    session.senderOpenHandler(link -> attaching = link);
    session.receiverOpenHandler(link -> attaching = link);
    session.setHandleMax(HANDLE_MAX).open();
    this.unlist = connection.identity().addChannel(this::summary);
    connection.meters().countChannels(1);
    countHeap(SESSION_HEAP_BYTES + beginBytes);
  }

  /** The result completes when the session may go on. A failure closes the connection. */
  CompletableFuture<?> accept(InboundFrame frame) {
    if (failed) {
      return ConnectionContext.DONE;
    }
    return switch (frame.body()) {
      case Transfer transfer -> transfer(transfer, frame);
      case Flow flow -> flow(flow, frame);
      case Attach attach -> attach(attach, frame);
      case Detach detach -> detach(detach, frame);
      default -> {
        frame.toEngine();
        yield ConnectionContext.DONE;
      }
    };
  }

  /** Notes that the client ends the links itself, and has not failed. */
  void endByClient() {
    links().forEach(AttachedLink::endByClient);
  }

  CompletableFuture<Void> end(InboundFrame frame) {
    if (((End) frame.body()).getError() == null) {
      endByClient();
    }
    return stop()
        .thenRunAsync(
            () -> {
              frame.toEngine();
              session.close();
              countHeap(-heapBytes);
            },
            connection.loop());
  }

  /** Completes when the links hold no message. Never fails. */
  CompletableFuture<Void> stop() {
    if (!stopping) {
      stopping = true;
      unlist.run();
      connection.meters().countChannels(-1);
    }
    return Futures.allEnded(links().stream().map(link -> link.stop(false)).toList());
  }

  void resume() {
    context.sendBlocked();
    links().forEach(AttachedLink::resume);
  }

  void tick() {
    int delivered = 0;
    int published = 0;
    for (AttachedLink link : links()) {
      link.tick();
      delivered += link instanceof ConsumerLink consumer ? consumer.unacknowledged() : 0;
      published += link instanceof ReceivingLink publisher ? publisher.unconfirmed() : 0;
    }
    unacknowledged = delivered;
    unconfirmed = published;
  }

  /** Ends the session with an error, and discards the client's frames until its own end. */
  private void fail(Throwable failure) {
    if (!stopping) {
      failed = true;
      session.setCondition(Amqp10Exception.of(failure).countIn(connection.meters()));
      connection.after(stop(), session::close);
    }
  }

  private CompletableFuture<?> transfer(Transfer transfer, InboundFrame frame) {
    if (transfer.getResume()) {
      throw Amqp10Exception.unsupported("resuming a delivery");
    }
    if (!(entry(transfer.getHandle()).attached() instanceof ReceivingLink link)) {
      throw new Amqp10Exception(LinkError.TRANSFER_LIMIT_EXCEEDED, "the link has no credit");
    }
    return link.transfer(transfer, frame::toEngine);
  }

  private CompletableFuture<?> flow(Flow flow, InboundFrame frame) {
    if (flow.getProperties() != null
        && flow.getProperties().containsKey(Symbol.valueOf("txn-id"))) {
      throw Amqp10Exception.unsupported("transactional acquisition (txn-id in a flow)");
    }
    if (flow.hasHandle()) {
      AttachedLink link = entry(flow.getHandle()).attached();
      // The engine tells all links about a reopened window only if the frame names no link.
      frame.with(flow.copy().clearHandle().clearEcho(), envelopes).toEngine();
      context.sendBlocked();
      if (link != null) {
        link.flow(flow, frame::toEngine);
      }
    } else {
      frame.toEngine();
      context.sendBlocked();
    }
    return ConnectionContext.DONE;
  }

  private CompletableFuture<?> attach(Attach attach, InboundFrame frame) {
    Name name = reserve(attach);
    frame.toEngine();
    Link<?> link = Objects.requireNonNull(attaching);
    attaching = null;
    int bytes = LINK_HEAP_BYTES + frame.heapBytes();
    countHeap(bytes);
    return Futures.call(() -> resolve(attach, link))
        .handleAsync(
            (attached, failure) -> {
              byHandle.put(attach.getHandle(), new Entry(name, link, attached, bytes));
              if (failure != null) {
                refuse(link, Amqp10Exception.of(failure));
              } else if (stopping) {
                var _ = attached.stop(false);
              } else {
                link.open();
                attached.start();
              }
              return null;
            },
            connection.loop());
  }

  private Name reserve(Attach attach) {
    GatewayLimits.require("the handle of a link", attach.getHandle(), HANDLE_MAX);
    if (byHandle.containsKey(attach.getHandle())) {
      throw new Amqp10Exception(
          SessionError.HANDLE_IN_USE, "the handle " + attach.getHandle() + " is in use");
    }
    Name name = new Name(attach.getRole(), attach.getName());
    if (!names.add(name)) {
      throw Amqp10Exception.invalid(
          "the session already has a link named '%s'"
              .formatted(GatewayException.shown(name.name())));
    }
    return name;
  }

  private CompletableFuture<AttachedLink> resolve(Attach attach, Link<?> link) {
    // The response lists no unsettled delivery, so a client that resumes a link starts without any.

    link.setSenderSettleMode(attach.getSenderSettleMode());
    link.setReceiverSettleMode(attach.getReceiverSettleMode());
    if (ManagementLinks.isAddressed(link)) {
      return CompletableFuture.completedFuture(management.attach(link));
    }
    if (link instanceof Sender sender) {
      Terminus requested = attach.getTarget();
      sender.setTarget(requested instanceof Target target ? target : new Target());
      return sources.attach(context, sender);
    }
    link.setSource(attach.getSource());
    return targets.attach(context, (Receiver) link);
  }

  private void refuse(Link<?> link, Amqp10Exception error) {
    if (error.closesConnection()) {
      throw error;
    }
    link.setSource(null).setTarget((Target) null).open();
    link.setCondition(error.countIn(connection.meters())).close();
  }

  private CompletableFuture<?> detach(Detach detach, InboundFrame frame) {
    Entry entry = entry(detach.getHandle());
    AttachedLink attached = entry.attached();
    if (attached != null && detach.getError() == null) {
      attached.endByClient();
    }
    return (attached == null ? ConnectionContext.DONE : attached.stop(detach.getClosed()))
        .handleAsync(
            (_, failure) -> {
              byHandle.remove(detach.getHandle());
              names.remove(entry.name());
              countHeap(-entry.heapBytes());
              if (attached instanceof ReceivingLink link && link.lastDeliveryId() >= 0) {
                forget(link.lastDeliveryId(), frame);
              }
              frame.toEngine();
              confirmDetach(entry.link(), detach.getClosed(), failure);
              return null;
            },
            connection.loop());
  }

  /** The engine would keep an incomplete delivery, and its link, until the session ends. */
  private void forget(long deliveryId, InboundFrame detach) {
    Disposition settled = new Disposition().setRole(Role.SENDER).setSettled(true);
    detach.with(settled.setFirst(deliveryId), envelopes).toEngine();
  }

  private void confirmDetach(Link<?> link, boolean closes, @Nullable Throwable failure) {
    if (failure != null) {
      link.setCondition(Amqp10Exception.of(failure).countIn(connection.meters()));
    }
    if (closes) {
      link.close();
    } else {
      link.detach();
    }
  }

  private Entry entry(long handle) {
    Entry entry = byHandle.get(handle);
    if (entry == null) {
      throw new Amqp10Exception(SessionError.UNATTACHED_HANDLE, "no link has the handle " + handle);
    }
    return entry;
  }

  private List<AttachedLink> links() {
    return byHandle.values().stream().map(Entry::attached).filter(Objects::nonNull).toList();
  }

  private void countHeap(long change) {
    heapBytes += change;
    connection.memory().countHeap(change);
  }

  private ChannelSummary summary() {
    return ChannelSummary.newBuilder()
        .setNumber(context.number())
        .setConfirms(true)
        .setUnacknowledged(unacknowledged)
        .setUnconfirmed(unconfirmed)
        .build();
  }
}
