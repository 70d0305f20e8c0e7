package dev.funes.amqp.v1.management;

import dev.funes.amqp.channel.AmqpDeclarations;
import dev.funes.amqp.channel.AmqpFailures;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.amqp.v1.message.MessageSections;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.ExchangeSpec;
import dev.funes.gateway.GatewayClient;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueDeclaration;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.QueueStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;

/**
 * Runs the requests of one connection. A request's subject is its method, and its {@code to} its
 * path.
 */
final class ManagementRoutes {
  private final ConnectionContext connection;
  private final GatewayClient gateway;
  private final BindingRoutes bindings;

  ManagementRoutes(ConnectionContext connection) {
    this.connection = connection;
    this.gateway = connection.gateway();
    this.bindings = new BindingRoutes(gateway);
  }

  /** Only the event loop calls it. It may throw. */
  CompletableFuture<ManagementResponse> run(String method, String target, MessageSections request) {
    if (method.equals("GET") && target.startsWith("/bindings?")) {
      return bindings
          .list(target.substring(target.indexOf('?') + 1))
          .thenApply(ManagementResponse::ok);
    }
    if (method.equals("PUT") && target.equals("/auth/tokens")) {
      return noContent(renewLogin(request));
    }
    String[] path = target.split("/", 4);
    String segment = path.length > 2 && !target.contains("?") ? path[2] : "";
    if (!segment.isEmpty()) {
      path[2] = "*";
    }
    String name = NodeAddress.decode(segment);
    return switch (method + " " + String.join("/", path)) {
      case "GET /queues/*" ->
          gateway
              .checkQueue(name)
              .thenCompose(queue ->
                  isDepartedRequester(queue)
                      ? CompletableFuture.failedFuture(connection.caller().noQueue(name))
                      : describe(200, queue));
      case "PUT /queues/*" -> declareQueue(name, request);
      case "DELETE /queues/*" -> counted(gateway.deleteQueue(name, false, false));
      case "DELETE /queues/*/messages" -> counted(gateway.purge(name));
      case "PUT /exchanges/*" -> noContent(declareExchange(name, request));
      case "DELETE /exchanges/*" -> noContent(gateway.deleteExchange(name, false));
      case "POST /bindings" -> noContent(bindings.add(request));
      case "DELETE /bindings/*" -> noContent(bindings.remove(segment));
      default ->
          throw Amqp10Exception.invalid(
              "Funes does not support the request '%s'"
                  .formatted(GatewayException.shown(method + " " + target)));
    };
  }

  /** Clients that generate a name try another one unless the status is 201. */
  private CompletableFuture<ManagementResponse> declareQueue(String name, MessageSections request) {
    RequestFields body =
        RequestFields.of(request, "durable", "exclusive", "auto_delete", "arguments");
    String subject = GatewayException.subject("queue", connection.virtualHost(), name);
    var given = AmqpDeclarations.arguments(body.arguments(), subject);
    QueueArguments arguments;
    try {
      arguments = given.ofQueue();
    } catch (GatewayException e) {
      return CompletableFuture.completedFuture(new ManagementResponse(409, e.getMessage()));
    }
    QueueSpec spec =
        new QueueSpec(
            name,
            body.flag("durable", true),
            body.flag("exclusive", false),
            body.flag("auto_delete", false),
            arguments);
    return gateway
        .queueDeclaration(name)
        .handle((_, missing) -> missing == null ? 200 : 201)
        .thenCompose(status ->
            explained(gateway.declareQueue(spec), subject)
                .thenCompose(queue -> describe(status, queue)));
  }

  private CompletableFuture<Void> declareExchange(String name, MessageSections request) {
    RequestFields body =
        RequestFields.of(request, "type", "durable", "auto_delete", "internal", "arguments");
    String subject = GatewayException.subject("exchange", connection.virtualHost(), name);
    ExchangeSpec spec =
        AmqpDeclarations.arguments(body.arguments(), subject)
            .ofExchange(
                name,
                AmqpDeclarations.exchangeType(body.text("type").orElse("direct")),
                body.flag("durable", true),
                body.flag("auto_delete", false),
                body.flag("internal", false));
    return explained(gateway.declareExchange(spec), subject);
  }

  private static boolean isDepartedRequester(QueueStatus queue) {
    return queue.consumers() == 0 && queue.name().startsWith("amq.rabbitmq.reply-to.");
  }

  private CompletableFuture<?> renewLogin(MessageSections request) {
    FieldValue token = request.bodyField();
    if (!token.isString()) {
      throw Amqp10Exception.invalid("the body must be a token, as binary or as a string");
    }
    return connection.renewLogin().apply(token.asString());
  }

  private CompletableFuture<ManagementResponse> describe(int status, QueueStatus queue) {
    return gateway
        .queueDeclaration(queue.name())
        .thenApply(declared -> new ManagementResponse(status, fields(queue, declared)));
  }

  private Map<String, Object> fields(QueueStatus queue, QueueDeclaration declared) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("name", queue.name());
    fields.put("vhost", connection.virtualHost());
    fields.put("durable", declared.durable());
    fields.put("exclusive", declared.exclusive());
    fields.put("auto_delete", declared.autoDelete());
    fields.put("type", String.valueOf(declared.arguments().get(DeclarationArguments.QUEUE_TYPE)));
    fields.put("arguments", declared.arguments());
    fields.put("message_count", UnsignedLong.valueOf(queue.ready()));
    fields.put("consumer_count", UnsignedInteger.valueOf(queue.consumers()));
    fields.put("leader", ManagementLinks.NODE_NAME);
    fields.put("replicas", new String[] {ManagementLinks.NODE_NAME});
    return fields;
  }

  private static <T> CompletableFuture<T> explained(
      CompletableFuture<T> declaration, String subject) {
    return declaration.exceptionally(failure -> {
      GatewayException cause = GatewayException.from(failure);
      throw cause
          .difference()
          .map(each -> new GatewayException(cause.kind(), AmqpFailures.inequivalent(each, subject)))
          .orElse(cause);
    });
  }

  private static CompletableFuture<ManagementResponse> counted(CompletableFuture<Long> removal) {
    return removal.thenApply(
        count -> ManagementResponse.ok(Map.of("message_count", UnsignedLong.valueOf(count))));
  }

  private static CompletableFuture<ManagementResponse> noContent(CompletableFuture<?> change) {
    return change.thenApply(_ -> ManagementResponse.NO_CONTENT);
  }
}
