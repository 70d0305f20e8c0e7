package dev.funes.amqp;

import static dev.funes.amqp.JmsClients.expect;
import static dev.funes.amqp.JmsClients.next;
import static dev.funes.amqp.JmsClients.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import jakarta.jms.Connection;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class JmsTopicsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final JmsClients jms = new JmsClients(BROKER);

  private final String name = Amqp.name();
  private final String clientId = "jms.clientID=" + name;
  private Session session;
  private Topic topic;

  @BeforeEach
  void connect() throws JMSException {
    session = jms.session();
    topic = session.createTopic(name + ".news");
  }

  @Test
  void eachSubscriberGetsWhatItSelects() throws Exception {
    send(session, topic, "unheard");
    MessageConsumer all = session.createConsumer(session.createTopic(name + ".*"));
    MessageConsumer selecting =
        jms.session("jms.prefetchPolicy.all=0").createConsumer(topic, "text = 'b'");
    MessageConsumer foreign = session.createConsumer(topic, null, true);
    send(session, topic, "a", "b");
    send(jms.session(), topic, "c");

    expect(all, "a", "b", "c");
    expect(selecting, "b");
    expect(foreign, "c");
  }

  @Test
  void aDurableSubscriptionKeepsMessagesUntilItIsUnsubscribed() throws Exception {
    try (Connection first = jms.connect(clientId)) {
      Session own = first.createSession();
      own.createDurableConsumer(topic, "s", "text <> 'b'", true).close();
      send(own, topic, "local");
    }
    send(session, topic, "a", "b", "c");
    expect(jms.session(clientId + "2").createDurableConsumer(topic, "s"));

    Session second = jms.session(clientId);
    try (MessageConsumer consumer = second.createDurableConsumer(topic, "s", "text <> 'b'", true)) {
      expect(consumer, "a", "c");
    }
    send(session, topic, "dropped");
    second.unsubscribe("s");
    assertThatThrownBy(() -> second.unsubscribe("s"))
        .isInstanceOf(InvalidDestinationException.class);
    expect(second.createDurableConsumer(topic, "s", "text <> 'b'", true));
  }

  @Test
  void onlyWhatADurableSubscriptionSelectsBecomesItsDeadLetter() throws Exception {
    jms.session(clientId).createDurableConsumer(topic, "s", "n = 3 OR n = 7", false).close();
    MessageProducer producer = session.createProducer(topic);
    producer.setTimeToLive(50);
    for (int n = 0; n < 20; n++) {
      var message = session.createMessage();
      message.setIntProperty("n", n);
      producer.send(message);
    }

    String queue = "jms-subscription-durable." + name + ".s";
    try (Admin admin =
        Admin.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build())) {
      await()
          .atMost(Amqp.PATIENCE)
          .untilAsserted(() -> {
            var figures = admin.queues().describe(queue).summary().figures();
            assertThat(figures.droppedTotal()).isEqualTo(Map.of("filtered", 18L));
            assertThat(figures.dead()).isEqualTo(2);
          });
    }
  }

  @Test
  void anotherSelectorOrTopicReplacesADurableSubscription() throws Exception {
    Session own = jms.session(clientId);
    own.createDurableConsumer(topic, "s").close();
    send(session, topic, "a");
    try (MessageConsumer consumer = own.createDurableConsumer(topic, "s", "text <> 'x'", false)) {
      expect(consumer);
    }
    Topic other = session.createTopic(Amqp.name());
    MessageConsumer moved = own.createDurableConsumer(other, "s", "text <> 'x'", false);
    send(session, topic, "b");
    send(session, other, "c");
    expect(moved, "c");
  }

  @Test
  void aSharedSubscriptionDividesItsMessagesAndEndsWithItsLastConsumer() throws Exception {
    MessageConsumer first =
        jms.session("jms.prefetchPolicy.all=0").createSharedConsumer(topic, name);
    MessageConsumer second =
        jms.session("jms.prefetchPolicy.all=0").createSharedConsumer(topic, name);
    send(session, topic, "a", "b");
    assertThat(next(first).getBody(String.class)).isEqualTo("a");
    first.close();
    expect(second, "b");
    second.close();

    send(session, topic, "unheard");
    expect(session.createSharedConsumer(topic, name));
  }

  @Test
  void aSharedDurableSubscriptionCannotChangeOrEndWhileItIsInUse() throws Exception {
    session.createSharedDurableConsumer(topic, name, "text = 'a'").close();
    send(session, topic, "b", "a");
    try (MessageConsumer consumer =
        jms.session().createSharedDurableConsumer(topic, name, "text = 'a'")) {
      assertThatThrownBy(() -> jms.session().createSharedDurableConsumer(topic, name, "text = 'b'"))
          .isInstanceOf(JMSException.class);
      expect(consumer, "a");
      TestBroker.onlyFunes();
      assertThatThrownBy(() -> session.unsubscribe(name)).hasMessageContaining("in use");
    }
    session.unsubscribe(name);
    assertThatThrownBy(() -> session.unsubscribe(name))
        .isInstanceOf(InvalidDestinationException.class);
  }

  @Test
  void anUnsharedSubscriptionHasOneConsumer() throws Exception {
    MessageConsumer consumer = jms.session(clientId).createDurableConsumer(topic, "s");
    assertThatThrownBy(() -> jms.session(clientId).createDurableConsumer(topic, "s"))
        .isInstanceOf(JMSException.class);
    assertThatThrownBy(() -> jms.session(clientId).createSharedDurableConsumer(topic, "s"))
        .isInstanceOf(JMSException.class);
    send(session, topic, "a");
    expect(consumer, "a");
  }

  @Test
  void twoConnectionsCannotTakeTurnsOnAnUnsharedSubscription() throws Exception {
    TestBroker.onlyFunes(); // Artemis refuses the second connection.
    Session second = jms.session(clientId);
    try (Connection first = jms.connect(clientId)) {
      first.createSession().createDurableConsumer(topic, "s").close();
      send(session, topic, "a");
      assertThatThrownBy(() -> second.createDurableConsumer(topic, "s"))
          .hasMessageContaining("same client id");
      assertThatThrownBy(() -> second.createDurableConsumer(topic, "s", "text = 'b'", false))
          .hasMessageContaining("same client id");
      assertThatThrownBy(() -> second.unsubscribe("s")).hasMessageContaining("same client id");
    }
    try (MessageConsumer consumer = second.createDurableConsumer(topic, "s")) {
      expect(consumer, "a");
    }
    second.unsubscribe("s");
    expect(jms.session(clientId).createDurableConsumer(topic, "s"));
  }

  @Test
  void aTopicIsARoutingKeyOfAnExchange() throws Exception {
    TestBroker.onlyFunes();
    var channel = BROKER.channel();
    MessageConsumer bare = session.createConsumer(topic, "n = 2");
    MessageConsumer addressed =
        session.createConsumer(session.createTopic("/exchanges/amq.direct/" + name));
    for (Object n : List.of("2", 2)) {
      channel.basicPublish(
          "amq.topic", topic.getTopicName(), Amqp.headers(Map.of("n", n)), new byte[0]);
    }
    Amqp.route(channel, "amq.direct", name);

    assertThat(next(bare).getObjectProperty("n")).isEqualTo(2);
    assertThat(next(addressed).getBody(byte[].class)).asString(UTF_8).isEqualTo(name);
  }
}
