package dev.funes.chaos.workload;

import dev.funes.chaos.history.EventLog;
import dev.funes.chaos.history.MessageOp;
import dev.funes.chaos.history.MessageOp.KeptOffline;
import dev.funes.chaos.history.MessageOp.ReceivedOffline;
import dev.funes.chaos.history.MessageOp.Resumed;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/**
 * Persistent MQTT sessions that are offline during all faults, with one message waiting for each.
 * Only such sessions can expire. There are enough for every Raft group to get some. Not
 * thread-safe.
 */
final class OfflineSessions {
  private static final String TOPIC = "chaos/offline";
  private static final List<String> CLIENTS =
      IntStream.range(0, 9).mapToObj(i -> "mqtt-offline-" + i).toList();
  private static final int TIMEOUT_SECONDS = 20;

  /** The other messages have positive ids. */
  private static final long MESSAGE_ID = 0;

  private final WorkloadContext shared;
  private final EventLog<MessageOp> log;
  private final HealingWaits waits;
  private final NodeRotation nodes;

  /** What a client does while it is connected. */
  @FunctionalInterface
  private interface Visit {
    void run(MqttClient client, MqttConnectOptions options)
        throws MqttException, InterruptedException;
  }

  OfflineSessions(
      WorkloadContext shared, EventLog<MessageOp> log, HealingWaits waits, NodeRotation nodes) {
    this.shared = shared;
    this.log = log;
    this.waits = waits;
    this.nodes = nodes;
  }

  /** Subscribes and disconnects each client, and then publishes their message. */
  void leave() {
    for (String name : CLIENTS) {
      visit(
          name,
          (client, options) -> {
            client.connect(options);
            client.subscribe(TOPIC, 1);
          });
    }
    visit(
        "mqtt-offline-publisher",
        (client, options) -> {
          options.setCleanSession(true);
          client.connect(options);
          client.publish(TOPIC, IdValues.SMALL.bytes(MESSAGE_ID), 1, false);
        });
    CLIENTS.forEach(name -> log.add(new KeptOffline(shared.clock.nanos(), name)));
  }

  /** Resumes each session, and waits for its message. */
  void resume() {
    for (String name : CLIENTS) {
      visit(
          name,
          (client, options) -> {
            Arrival arrival = new Arrival(name);
            client.setCallback(arrival);
            boolean present = client.connectWithResult(options).getSessionPresent();
            log.add(new Resumed(shared.clock.nanos(), name, present));
            if (present) {
              var _ = arrival.arrived.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
          });
    }
  }

  /** Tries one node after another until the visit succeeds. */
  private void visit(String name, Visit visit) {
    waits.require("the MQTT client " + name, () -> tryVisit(name, visit));
  }

  private boolean tryVisit(String name, Visit visit) {
    MqttConnectOptions options = new MqttConnectOptions();
    options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
    options.setCleanSession(false);
    try (MqttClient client =
        new MqttClient("tcp://" + nodes.next(), name, new MemoryPersistence())) {
      client.setTimeToWait(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
      try {
        visit.run(client, options);
        client.disconnect();
        return true;
      } finally {
        client.disconnectForcibly(0, 0, false);
      }
    } catch (MqttException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private final class Arrival implements MqttCallback {
    private final String name;
    private final CountDownLatch arrived = new CountDownLatch(1);

    Arrival(String name) {
      this.name = name;
    }

    @Override
    public void messageArrived(String topic, MqttMessage message) {
      if (IdValues.SMALL.id(message.getPayload()) == MESSAGE_ID) {
        log.add(new ReceivedOffline(shared.clock.nanos(), name));
        arrived.countDown();
      }
    }

    @Override
    public void connectionLost(Throwable cause) {}

    @Override
    public void deliveryComplete(IMqttDeliveryToken token) {}
  }
}
