package dev.funes.model;

import static dev.funes.model.Clients.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The steps that change queues, bindings and topics. Each first waits for routing and forwarding,
 * so that the model knows which configuration applied to a message.
 */
final class Changes {
  private final Run run;
  private final Clients clients;
  private final Model model;

  Changes(Run run, Clients clients, Model model) {
    this.run = run;
    this.clients = clients;
    this.model = model;
  }

  String create(QueueKind kind) throws Exception {
    if (kind.readsMirror()) {
      run.mirroring.create(kind);
    }
    kind.create(clients);
    readTopics();
    var policy =
        clients.admin().queues().describe(kind.queue).summary().info().settings().deadLetters();
    model.queues.put(
        kind,
        new QueueModel(
            kind,
            policy.action() == DeadLetterPolicy.Action.DISCARD,
            model.topics.get(kind.topic())));
    return "";
  }

  void readTopics() {
    clients
        .admin()
        .listTopics()
        .forEach(topic ->
            model.topics.put(
                topic.name(), TopicRules.of(topic, run.mirroring.isMirror(topic.name()))));
    model.queues.values().forEach(queue -> queue.alter(model.topics.get(queue.kind.topic())));
    run.subscribers.applyRetention();
  }

  String bind(QueueModel queue, String exchange) throws Exception {
    if (queue.kind == QueueKind.JOBS && exchange.equals(Model.DEAD_LETTERS)) {
      return "skipped: a cycle";
    }
    if (queue.kind == QueueKind.BOUNDED && exchange.equals(Model.DEAD_LETTERS)) {
      return "skipped: dead letters would arrive at unknown times";
    }
    run.awaitRouting();
    clients.channel().queueBind(queue.name, Model.exchangeOf(exchange), "#");
    queue.bindings.add(exchange);
    return "";
  }

  String unbind(QueueModel queue, String exchange) throws Exception {
    run.awaitRouting();
    clients.channel().queueUnbind(queue.name, Model.exchangeOf(exchange), "#");
    queue.bindings.remove(exchange);
    return "";
  }

  String purge(QueueModel queue, String protocol) throws Exception {
    run.awaitRouting();
    run.consuming.awaitAbandoned(queue);
    switch (protocol) {
      case "native" -> clients.admin().queues().purge(queue.name);
      case "amqp" -> clients.channel().queuePurge(queue.name);
      case "sqs" ->
          clients.sqs().purgeQueue(request -> request.queueUrl(clients.queueUrl(queue.name)));
      default -> throw new IllegalArgumentException(protocol);
    }
    if (protocol.equals("sqs")) {
      run.consuming.abandon(queue, _ -> true); // As in SQS, it also purges the messages in flight.
    }
    queue.purge();
    return "";
  }

  /** The node may reject any change, but one that it accepts must keep the invariant. */
  String alter(String topic, String change) throws Exception {
    run.awaitRouting();
    try {
      switch (change) {
        case "partitions" -> {
          clients.admin().addPartitions(topic, model.topics.get(topic).partitions() + 1);
          run.publishing.topicChanged(topic);
        }
        case "compact" ->
            set(topic, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1000"));
        case "no-compact" -> set(topic, Map.of("cleanup.policy", "delete"));
        case "json-schema" -> set(topic, Map.of("schema.subject", Message.JSON_SUBJECT));
        case "no-schema" -> unset(topic, "schema.subject", "schema.mode");
        case "size-limit" ->
            set(topic, Map.of("max.message.bytes", Integer.toString(Message.SIZE_LIMIT)));
        case "no-size-limit" -> unset(topic, "max.message.bytes");
        case "short-retention" ->
            set(topic, Map.of("retention.ms", Long.toString(TopicRules.SHORT_RETENTION_MILLIS)));
        case "long-retention" -> unset(topic, "retention.ms");
        default -> throw new IllegalArgumentException(change);
      }
    } catch (FunesException e) {
      return rejection(e);
    }
    model.count("topic changes");
    readTopics();
    return "";
  }

  private void set(String topic, Map<String, String> configs) {
    clients.admin().alterTopicConfigs(topic, configs, List.of(), /* allowDataLoss= */ true);
  }

  private void unset(String topic, String... configs) {
    clients.admin().alterTopicConfigs(topic, Map.of(), List.of(configs));
  }

  private static String rejection(FunesException e) {
    if (e.code() != ErrorCode.INVALID_ARGUMENT) {
      throw e;
    }
    return "rejected: " + e.getMessage();
  }

  String trim(String topic) throws Exception {
    run.awaitRouting();
    clients.admin().trimTopic(topic, new LogPosition.End(), false);
    model.targets(topic).forEach(queue -> queue.allowDrop("removed", _ -> true));
    return "";
  }

  /** Deletes a queue or its topic, and creates the deleted queues again. They must start empty. */
  String recreate(QueueModel queue, String way) throws Exception {
    run.awaitRouting();
    List<QueueModel> deleted =
        way.equals("topic") ? model.targets(queue.kind.topic()) : List.of(queue);
    for (QueueModel each : deleted) {
      run.consuming.settle(each, "nack");
      run.consuming.awaitAbandoned(each);
    }
    switch (way) {
      case "native" -> clients.admin().queues().delete(queue.name);
      case "amqp" -> clients.channel().queueDelete(queue.name);
      case "sqs" ->
          clients.sqs().deleteQueue(request -> request.queueUrl(clients.queueUrl(queue.name)));
      case "if-empty" -> {
        try {
          clients.channel().queueDelete(queue.name, false, true);
        } catch (IOException e) {
          assertThat(e).cause().hasMessageContaining("PRECONDITION_FAILED");
          return "rejected";
        }
        requireEmpty(queue);
      }
      case "topic" -> {
        try {
          clients.admin().deleteTopic(queue.kind.topic());
        } catch (FunesException e) {
          return rejection(e);
        }
        deleted.forEach(Changes::requireEmpty);
      }
      default -> throw new IllegalArgumentException(way);
    }
    run.publishing.topicChanged(queue.kind.topic());
    for (QueueModel each : deleted) {
      create(each.kind);
    }
    return "";
  }

  private static void requireEmpty(QueueModel queue) {
    assertThat(queue.copies(Copy::mustArrive))
        .as("messages that were deleted with %s", queue.name)
        .isEmpty();
  }

  String recreateExchange() throws Exception {
    run.awaitRouting();
    clients.channel().exchangeDelete(Model.exchangeOf(Model.FANOUT));
    model.queues.values().forEach(queue -> queue.bindings.remove(Model.FANOUT));
    declare(Model.FANOUT);
    awaitRouter(Model.FANOUT);
    readTopics();
    return "";
  }

  void declare(String exchange) throws Exception {
    clients.channel().exchangeDeclare(Model.exchangeOf(exchange), "fanout", true);
  }

  /** An exchange reports its waiting records only once it has begun to route. */
  void awaitRouter(String exchange) throws Exception {
    Channel channel = clients.channel();
    String queue = channel.queueDeclare("probe", true, false, false, null).getQueue();
    channel.queueBind(queue, Model.exchangeOf(exchange), "#");
    clients.post(
        "/topics/" + exchange + "/records?key=probe", "text/plain", "probe".getBytes(UTF_8));
    eventually(() ->
        assertThat(channel.basicGet(queue, true)).as("first record of %s", exchange).isNotNull());
    channel.queueDelete(queue);
  }
}
