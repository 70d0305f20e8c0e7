package dev.funes.model;

import static dev.funes.model.Clients.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Objects;
import org.eclipse.paho.client.mqttv3.MqttException;

/** The state of one sequence, and the steps that involve all of it. Used by one thread. */
final class Run implements AutoCloseable {
  final Model model = new Model();
  final Subscribers subscribers;
  final Publishing publishing;
  final Consuming consuming;
  final Changes changes;
  final Mirroring mirroring;
  final Moving moving;
  private final FunesCluster cluster;
  private final Clients clients;

  Run(FunesCluster cluster, Clients clients) {
    this.cluster = cluster;
    this.clients = clients;
    subscribers = new Subscribers(clients, model);
    publishing = new Publishing(clients, model, subscribers);
    consuming = new Consuming(clients, model);
    changes = new Changes(this, clients, model);
    mirroring = new Mirroring(this, clients, model);
    moving = new Moving(clients, model);
  }

  void start() throws Exception {
    Message.registerSchemas(clients.admin());
    changes.declare(Model.FANOUT);
    changes.declare(Model.DEAD_LETTERS);
    changes.awaitRouter(Model.AMQ_TOPIC);
    changes.awaitRouter(Model.FANOUT);
    awaitRouting();
    subscribers.connect();
    changes.readTopics();
  }

  QueueModel queue(Step step) {
    return Objects.requireNonNull(
        model.queues.get(QueueKind.of(step.get("queue"))), "no step has created the queue");
  }

  /**
   * Waits until every accepted message and dead letter is in the topics of its queues. Records wait
   * for a mirror or a full queue, so it unbinds the former meanwhile, and consumes the latter.
   */
  void awaitRouting() throws Exception {
    QueueModel bounded = model.queues.get(QueueKind.BOUNDED);
    boolean makesRoom = bounded != null && bounded.mayHoldUpRouting();
    if (makesRoom || publishing.transactionBlocksRouting()) {
      publishing.endTransaction(true);
    }
    for (String topic : List.of(Model.FANOUT, Model.AMQ_TOPIC)) {
      List<QueueModel> mirrors =
          model.waitingForMirror.remove(topic)
              ? model.targets(topic).stream().filter(queue -> queue.rules().isMirror()).toList()
              : List.of();
      for (QueueModel mirror : mirrors) {
        clients.channel().queueUnbind(mirror.name, Model.exchangeOf(topic), "#");
        // It counts the waiting records, which are kept among the exchange's rejected messages.
        mirror.allowDrop("rejected", _ -> false);
      }
      eventually(() -> {
        if (makesRoom) {
          consuming.acknowledgeReady(bounded);
        }
        var exchange = clients.admin().exchanges().describe("/", Model.exchangeOf(topic));
        assertThat(exchange.incomplete()).as("incomplete figures of %s", topic).isFalse();
        assertThat(exchange.waiting()).as("unrouted records in %s", topic).isZero();
      });
      for (QueueModel mirror : mirrors) {
        clients.channel().queueBind(mirror.name, Model.exchangeOf(topic), "#");
      }
    }
    consuming.awaitForwarding();
  }

  /** Routing, forwarding, leases and a transaction may all be in progress. */
  String restart(boolean kill) throws Exception {
    if (kill) {
      cluster.kill(1);
    } else {
      cluster.stop(1);
    }
    clients.close();
    consuming.abandon("amqp");
    cluster.restart(1);
    cluster.awaitLeaders();
    subscribers.connect();
    model.queues.values().forEach(QueueModel::restart);
    model.count("restarts");
    return "";
  }

  String verify() throws Exception {
    publishing.endTransaction(true);
    awaitRouting();
    for (QueueModel queue : model.queues.values()) {
      consuming.drain(queue);
    }
    subscribers.verify();
    mirroring.checkRecords();
    moving.awaitEnd();
    return "";
  }

  @Override
  public void close() throws MqttException {
    try (subscribers) {
      publishing.close();
    }
  }
}
