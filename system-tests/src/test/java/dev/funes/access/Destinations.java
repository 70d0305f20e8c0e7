package dev.funes.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueSettings;
import dev.funes.client.TopicSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Creates, fills and inspects the destinations of the access table, as the super-user. */
final class Destinations {
  /** The queue of each virtual host that gets a copy of all that its exchanges route. */
  private static final String WITNESS = "witness";

  private final SecureNode node;
  private final Map<String, AmqpAccess> hosts = new HashMap<>();
  private final Set<Destination> all = new HashSet<>();

  Destinations(SecureNode node) throws Exception {
    this.node = node;
    node.manage("PUT", "vhosts/shop", Map.of());
    for (String host : List.of("/", "shop")) {
      hosts.put(
          host,
          node.track(
              new AmqpAccess(
                  node, SecureNode.ADMIN, new Destination(Destination.Type.QUEUE, host, WITNESS))));
      hosts.get(host).channel.queueDeclare(WITNESS, true, false, false, null);
    }
  }

  /** Each cell gets its own queue, because the readers of a queue compete. */
  Destination of(String column) {
    return switch (column) {
      case "topic" -> new Destination(Destination.Type.TOPIC, "/", "app-topic");
      case "native", "queue" ->
          new Destination(Destination.Type.QUEUE, "/", "app-" + column + all.size());
      case "exchange" -> new Destination(Destination.Type.EXCHANGE, "/", "app-exchange");
      case "device", "alarm" -> new Destination(Destination.Type.KEY, "/", column + "s.door");
      case "shop-queue" ->
          new Destination(Destination.Type.QUEUE, "shop", "app-queue" + all.size());
      case "shop-device" -> new Destination(Destination.Type.KEY, "shop", "devices.door");
      default -> throw new IllegalArgumentException(column);
    };
  }

  void create(Destination destination) throws IOException {
    if (!all.add(destination)) {
      return;
    }
    Channel channel = hosts.get(destination.host()).channel;
    String name = destination.name();
    switch (destination.type()) {
      case TOPIC -> node.admin.createTopic(name, 1, TopicSettings.DEFAULTS);
      case QUEUE -> {
        if (name.startsWith("app-native")) {
          node.admin.queues().create(name, QueueSettings.DEFAULTS);
        } else {
          channel.queueDeclare(name, true, false, false, null);
        }
      }
      case EXCHANGE -> {
        channel.exchangeDeclare(name, "fanout", true);
        channel.queueBind(WITNESS, name, "");
      }
      case KEY -> channel.queueBind(WITNESS, destination.exchange(), name);
    }
  }

  void sendToAll(String body) throws Exception {
    try (Producer producer = Producer.open(node.config(SecureNode.ADMIN))) {
      List<CompletableFuture<?>> sent = new ArrayList<>();
      for (Destination each : all) {
        if (each.type() == Destination.Type.KEY) {
          hosts.get(each.host()).send(each, body);
        } else {
          sent.add(producer.send(ProducerRecord.of(each.resource(), null, body.getBytes(UTF_8))));
        }
      }
      sent.forEach(CompletableFuture::join);
    }
  }

  /** Returns each stored message as its topic, a space and its body. */
  List<String> stored() {
    List<String> stored = new ArrayList<>();
    try (Consumer consumer = Consumer.open(node.config(SecureNode.ADMIN), null)) {
      consumer.assign(
          all.stream()
              .map(Destinations::storedIn)
              .distinct()
              .flatMap(topic -> consumer.partitions(topic).stream())
              .toList());
      consumer.stopAtEnd();
      while (!consumer.atEnd()) {
        consumer
            .poll(Duration.ofMillis(100))
            .forEach(
                each -> stored.add(each.topic() + " " + new String(each.record().value(), UTF_8)));
      }
    }
    return stored;
  }

  static String storedIn(Destination destination) {
    return destination.exchange().isEmpty()
        ? destination.resource()
        : ResourceNames.queue(destination.host(), WITNESS);
  }
}
