package dev.funes.model;

import static dev.funes.model.Clients.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;

/**
 * A persistent MQTT session and an exclusive AMQP queue, which receive everything in {@code
 * amq.topic}. Client threads add deliveries, and the test's thread checks them.
 */
final class Subscribers implements MqttCallback, AutoCloseable {
  private static final String INBOX = "funes.inbox.1";

  private final Clients clients;
  private final Model model;
  private final Set<Integer> published = new HashSet<>();
  private final Set<Integer> delayed = new HashSet<>();
  private final Set<Integer> dueInSession = new TreeSet<>();
  private final Set<Integer> dueInExclusive = new TreeSet<>();
  private final Queue<byte[]> session = new ConcurrentLinkedQueue<>();
  private final Queue<byte[]> exclusive = new ConcurrentLinkedQueue<>();
  private MqttClient mqtt;
  private boolean exclusiveMayBeGone;

  Subscribers(Clients clients, Model model) {
    this.clients = clients;
    this.model = model;
  }

  void connect() throws Exception {
    boolean isFirst = mqtt == null;
    close();
    mqtt = clients.newMqttClient("subscriber", false, this);
    if (isFirst) {
      mqtt.subscribe("#", 1);
    }
    dueInExclusive.clear(); // That queue ended with its connection.
    Channel channel = clients.newChannel();
    String queue = channel.queueDeclare().getQueue();
    channel.queueBind(queue, Model.exchangeOf(Model.AMQ_TOPIC), "#");
    channel.basicConsume(queue, true, (_, delivery) -> exclusive.add(delivery.getBody()), _ -> {});
  }

  void expect(Message message) {
    published.add(message.id());
    if (message.time() == Message.Time.DELAYED) {
      delayed.add(message.id());
    }
    dueInSession.add(message.id());
    if (!inboxRejects(message)) {
      dueInExclusive.add(message.id());
    }
    applyRetention();
  }

  boolean inboxRejects(Message message) {
    return model.topics.get(INBOX).rejects(message);
  }

  /** Subscribers do not hold retention. */
  void applyRetention() {
    if (model.topics.get(Model.AMQ_TOPIC).hasShortRetention()) {
      dueInSession.clear();
    }
    // An exclusive queue that falls behind retention is deleted.
    exclusiveMayBeGone |= model.topics.get(INBOX).hasShortRetention();
    if (exclusiveMayBeGone) {
      dueInExclusive.clear();
    }
  }

  void verify() {
    eventually(() -> {
      assertThat(missing(dueInSession, session))
          .as("messages that the MQTT session lost")
          .isEmpty();
      assertThat(missing(dueInExclusive, exclusive))
          .as("messages that the exclusive queue lost")
          .isEmpty();
    });
    assertThat(ids(session)).as("deliveries to the MQTT session").isSubsetOf(published);
    assertThat(ids(session).stream().filter(id -> !delayed.contains(id)).toList())
        .as("undelayed deliveries to the MQTT session")
        .isSorted();
    assertThat(ids(exclusive)).as("deliveries to the exclusive queue").isSubsetOf(published);
  }

  private static List<Integer> missing(Set<Integer> due, Queue<byte[]> received) {
    List<Integer> ids = ids(received);
    return due.stream().filter(id -> !ids.contains(id)).toList();
  }

  private static List<Integer> ids(Queue<byte[]> received) {
    return received.stream().map(Message::idOf).distinct().toList();
  }

  @Override
  public void messageArrived(String topic, MqttMessage message) {
    session.add(message.getPayload());
  }

  @Override
  public void connectionLost(Throwable cause) {}

  @Override
  public void deliveryComplete(IMqttDeliveryToken token) {}

  @Override
  public void close() throws MqttException {
    if (mqtt != null) {
      Clients.disconnect(mqtt);
    }
  }
}
