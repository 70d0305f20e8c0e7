package dev.funes.http.management;

import static dev.funes.http.management.ManagementRoutes.object;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.http.web.WebResponse;
import dev.funes.proto.v1.ConnectionSummary;
import dev.funes.proto.v1.ConsumerSummary;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueConsumerState;
import dev.funes.security.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists and closes connections, and lists their channels and consumers. */
final class ConnectionResource {
  private static final String PATH = "connections/{connection}";
  private static final String OF_USER = "connections/username/{user}";
  private static final Pattern CHANNEL_NAME = Pattern.compile("(.*) \\(([0-9]{1,5})\\)");

  private ConnectionResource() {}

  static void addTo(ManagementRoutes routes) {
    for (String prefix : List.of("", "vhosts/{vhost}/")) {
      routes.list(
          prefix + "connections",
          call ->
              new VisibleConnections(call)
                  .list(false).stream().map(ConnectionResource::json).toList());
      routes.list(
          prefix + "channels",
          call ->
              new VisibleConnections(call)
                  .list(true).stream().flatMap(ConnectionResource::channels).toList());
    }
    routes.list(OF_USER, call -> ofUser(call).stream().map(ConnectionResource::json).toList());
    routes.add("DELETE", OF_USER, call -> close(call, ofUser(call)));
    routes.item(PATH, call -> json(existing(call)));
    routes.add("DELETE", PATH, call -> close(call, List.of(existing(call))));
    routes.list(PATH + "/channels", call -> channels(existing(call)).toList());
    routes.item("channels/{channel}", ConnectionResource::channel);
    routes.listByHost("consumers", ConnectionResource::consumers);
  }

  private static ConnectionSummary existing(ManagementCall call) {
    return new VisibleConnections(call).named(call.request().path("connection"));
  }

  private static List<ConnectionSummary> ofUser(ManagementCall call) {
    return new VisibleConnections(call)
        .list(false).stream()
            .filter(each -> each.getUser().equals(call.request().path("user")))
            .toList();
  }

  private static WebResponse close(ManagementCall call, List<ConnectionSummary> connections) {
    connections.forEach(new VisibleConnections(call)::close);
    return WebResponse.noContent();
  }

  private static String protocol(ConnectionSummary connection) {
    if (!connection.getProtocol().equals("amqp")) {
      return connection.getProtocol().toUpperCase(Locale.ROOT);
    }
    return connection.getProtocolVersion().isEmpty() ? "AMQP 0-9-1" : "AMQP 1-0";
  }

  private static ObjectNode json(ConnectionSummary connection) {
    ObjectNode json =
        origin(connection)
            .put("name", VisibleConnections.name(connection))
            .put("vhost", connection.getVirtualHost())
            .put("type", "network")
            .put("state", "running")
            .put("protocol", protocol(connection))
            .put("ssl", connection.getTls())
            .put("connected_at", connection.getConnectedMillis())
            .put("channels", connection.getChannelCount());
    ObjectNode properties =
        json.putObject("client_properties").put("product", connection.getSoftware());
    if (!connection.getName().isEmpty()) {
      json.put("user_provided_name", connection.getName());
      properties.put(
          connection.getProtocol().equals("mqtt") ? "client_id" : "connection_name",
          connection.getName());
    }
    return json;
  }

  private static ObjectNode origin(ConnectionSummary connection) {
    String address = connection.getAddress();
    int colon = address.lastIndexOf(':');
    return object()
        .put("node", OverviewResource.nodeName(connection.getNodeId()))
        .put("user", connection.getUser())
        .put("peer_host", address.substring(0, colon).replaceAll("[\\[\\]]", ""))
        .put("peer_port", Integer.parseInt(address.substring(colon + 1)));
  }

  private static ObjectNode channel(ManagementCall call) {
    String name = call.request().path("channel");
    Matcher parts = CHANNEL_NAME.matcher(name);
    if (!parts.matches()) {
      throw ManagementErrors.notFound();
    }
    return channels(new VisibleConnections(call).named(parts.group(1)))
        .filter(each -> each.path("name").asText().equals(name))
        .findAny()
        .orElseThrow(ManagementErrors::notFound);
  }

  private static Stream<ObjectNode> channels(ConnectionSummary connection) {
    Map<Integer, Long> consumers =
        connection.getConsumersList().stream()
            .collect(Collectors.groupingBy(ConsumerSummary::getChannel, Collectors.counting()));
    return connection.getChannelsList().stream()
        .map(channel ->
            channelOrigin(connection, channel.getNumber())
                .put("vhost", connection.getVirtualHost())
                .put("state", "running")
                .put("confirm", channel.getConfirms())
                .put("transactional", channel.getTransactional())
                .put("prefetch_count", channel.getPrefetch())
                .put("consumer_count", consumers.getOrDefault(channel.getNumber(), 0L))
                .put("messages_unacknowledged", channel.getUnacknowledged())
                .put("messages_unconfirmed", channel.getUnconfirmed())
                .set(
                    "connection_details",
                    origin(connection).put("name", VisibleConnections.name(connection))));
  }

  private static ObjectNode channelOrigin(ConnectionSummary connection, int number) {
    String name = VisibleConnections.name(connection);
    return origin(connection)
        .put("name", name + " (" + number + ")")
        .put("number", number)
        .put("connection_name", name);
  }

  private static List<ObjectNode> consumers(ManagementCall call) {
    Broker broker = call.node().broker();

    Map<String, Set<String>> waiting = new HashMap<>();
    List<ObjectNode> all = new ArrayList<>();
    for (ConnectionSummary connection : new VisibleConnections(call).list(true)) {
      String host = connection.getVirtualHost();

      for (ConsumerSummary consumer : connection.getConsumersList()) {
        Queue queue = broker.queueLookup().byName(ResourceNames.queue(host, consumer.getQueue()));
        boolean isSingle = queue != null && queue.getSettings().getSingleActiveConsumer();
        boolean waits =
            queue != null
                && isSingle
                && waiting
                    .computeIfAbsent(queue.getName(), name -> waitingHolders(call, name))
                    .contains(connection.getProtocol() + "-" + consumer.getId());
        ObjectNode json =
            object()
                .put(
                    "consumer_tag",
                    consumer.getTag().isEmpty() ? consumer.getId() : consumer.getTag())
                .put("ack_required", !consumer.getAutoAck())
                .put("exclusive", consumer.getExclusive())
                .put("prefetch_count", consumer.getPrefetch())
                .put("active", !waits)
                .put("activity_status", waits ? "waiting" : isSingle ? "single_active" : "up")
                .put(
                    "consumer_timeout",
                    queue == null
                        ? 0
                        : DeclaredQueue.of(queue)
                            .consumerTimeoutMillis(DeclaredQueue.LEASE_MILLIS));
        json.putObject("queue").put("name", consumer.getQueue()).put("vhost", host);
        ObjectNode arguments = json.putObject("arguments");
        if (consumer.getPriority() != 0) {
          arguments.put(DeclarationArguments.CONSUMER_PRIORITY, consumer.getPriority());
        }
        all.add(json.set("channel_details", channelOrigin(connection, consumer.getChannel())));
      }
    }
    return all;
  }

  /** The caller has checked that the principal may see the consumers of this queue. */
  private static Set<String> waitingHolders(ManagementCall call, String queue) {
    RequestContext context =
        call.request().context().withGrant((operation, _) -> operation == Operation.DESCRIBE);
    var describe = DescribeQueueRequest.newBuilder().setName(queue).build();
    return call
        .request()
        .await(
            Futures.call(() -> call.node().broker().queues().describe(context, describe))
                .exceptionally(_ -> DescribeQueueResponse.getDefaultInstance()))
        .getConsumersList()
        .stream()
        .filter(each -> !each.getActive())
        .map(QueueConsumerState::getHolder)
        .collect(Collectors.toSet());
  }
}
