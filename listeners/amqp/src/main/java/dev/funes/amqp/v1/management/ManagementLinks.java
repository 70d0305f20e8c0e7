package dev.funes.amqp.v1.management;

import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.AttachedLink;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.LinkTarget;
import dev.funes.amqp.v1.link.ReceivingLink;
import dev.funes.amqp.v1.link.SendingLink;
import dev.funes.amqp.v1.link.SessionContext;
import dev.funes.amqp.v1.message.MessageSections;
import dev.funes.concurrent.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/**
 * The management links of one session. Requests and responses use two links of the same name. Only
 * the event loop calls it.
 */
public final class ManagementLinks {
  /**
   * All nodes report this name, also as the leader of every queue, so a client that seeks the
   * leader stays where it is.
   */
  public static final String NODE_NAME = "funes";

  private static final String ADDRESS = "/management";

  private final SessionContext session;
  private final ConnectionContext connection;
  private final Consumer<Throwable> failSession;
  private final Map<String, SendingLink> responseLinks = new HashMap<>();

  public ManagementLinks(SessionContext session, Consumer<Throwable> failSession) {
    this.session = session;
    this.connection = session.connection();
    this.failSession = failSession;
  }

  public static boolean isAddressed(Link<?> link) {
    if (link instanceof Sender) {
      return link.getRemoteSource() != null && ADDRESS.equals(link.getRemoteSource().getAddress());
    }
    Terminus requested = link.getRemoteTarget();
    return requested instanceof Target target && ADDRESS.equals(target.getAddress());
  }

  public AttachedLink attach(Link<?> link) {
    link.setSource(new Source().setAddress(ADDRESS));
    link.setTarget(new Target().setAddress(ADDRESS));
    link.setProperties(Map.of(Symbol.valueOf("paired"), true));
    if (link instanceof Receiver receiver) {
      return new ReceivingLink(session, receiver, new Requests(link.getName()));
    }
    SendingLink responses =
        new SendingLink(session, (Sender) link) {
          @Override
          protected CompletableFuture<?> release(boolean closes) {
            responseLinks.remove(link.getName());
            return super.release(closes);
          }
        };
    responseLinks.put(link.getName(), responses);
    return responses;
  }

  /** Runs the requests of a link one after another. A denial ends the session, as in RabbitMQ. */
  private final class Requests implements LinkTarget {
    private final String name;
    private final ManagementRoutes routes = new ManagementRoutes(connection);
    private CompletableFuture<?> last = ConnectionContext.DONE;

    Requests(String name) {
      this.name = name;
    }

    @Override
    public CompletableFuture<DeliveryState> accept(byte[] payload, @Nullable DeliveryState sent) {
      if (sent != null) {
        throw Amqp10Exception.unsupported("management requests in a transaction");
      }
      SendingLink responses = responseLinks.get(name);
      if (responses == null) {
        throw new Amqp10Exception(
            AmqpError.PRECONDITION_FAILED,
            "a request needs a receiving link from " + ADDRESS + " with the same name");
      }
      int bytes = payload.length;
      connection.memory().countHeap(bytes);
      last =
          last.thenComposeAsync(_ -> respond(payload), connection.loop())
              .thenAcceptAsync(responses::send, connection.loop());
      return last.handleAsync(
          (_, failure) -> {
            connection.memory().countHeap(-bytes);
            return outcome(failure);
          },
          connection.loop());
    }

    private DeliveryState outcome(@Nullable Throwable failure) {
      if (failure == null) {
        return Accepted.getInstance();
      }
      failSession.accept(failure);
      return new Rejected(Amqp10Exception.of(failure).toError());
    }

    private CompletableFuture<byte[]> respond(byte[] payload) {
      MessageSections request = MessageSections.decode(payload);
      Properties properties = request.properties();
      return Futures.call(() ->
              routes.run(
                  Objects.toString(properties.getSubject(), ""),
                  Objects.toString(properties.getTo(), ""),
                  request))
          .exceptionally(ManagementResponse::failed)
          .thenApply(response -> response.encode(properties.getMessageId()));
    }
  }
}
