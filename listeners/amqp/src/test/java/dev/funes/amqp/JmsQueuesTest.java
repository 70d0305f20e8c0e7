package dev.funes.amqp;

import static dev.funes.amqp.JmsClients.browse;
import static dev.funes.amqp.JmsClients.expect;
import static dev.funes.amqp.JmsClients.next;
import static dev.funes.amqp.JmsClients.send;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.QueueSettings;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TextMessage;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With {@code -Damqp.peer}, the JMS tests run against Artemis. */
@Tag("cluster")
class JmsQueuesTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final JmsClients jms = new JmsClients(BROKER);

  private Session session;
  private Queue queue;

  @BeforeEach
  void connect() throws JMSException {
    session = jms.session();
    queue = session.createQueue(Amqp.name());
  }

  @Test
  void everyKindOfMessageArrivesInOrderThroughAProducerWithoutADestination() throws Exception {
    MapMessage map = session.createMapMessage();
    map.setChar("c", 'é');
    BytesMessage bytes = session.createBytesMessage();
    bytes.writeInt(7);
    StreamMessage stream = session.createStreamMessage();
    stream.writeShort((short) 3);
    MessageProducer producer = session.createProducer(null);
    producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT); // It does not wait for the new queue.
    for (Message each :
        List.of(
            map,
            bytes,
            stream,
            session.createObjectMessage(5L),
            session.createTextMessage(),
            session.createMessage())) {
      producer.send(queue, each);
    }

    MessageConsumer consumer = session.createConsumer(queue);
    assertThat(((MapMessage) next(consumer)).getObject("c")).isEqualTo('é');
    assertThat(((BytesMessage) next(consumer)).readInt()).isEqualTo(7);
    assertThat(((StreamMessage) next(consumer)).readObject()).isEqualTo((short) 3);
    assertThat(((ObjectMessage) next(consumer)).getObject()).isEqualTo(5L);
    assertThat(((TextMessage) next(consumer)).getText()).isNull();
    assertThat(next(consumer).getJMSDestination()).isEqualTo(queue);
  }

  @Test
  void aBrowserSelectsByHeadersAndConsumesNothing() throws Exception {
    send(session, queue, "a", "b");
    Message sent = session.createTextMessage("c");
    sent.setJMSCorrelationID("request");
    sent.setStringProperty("JMSXGroupID", "g");
    sent.setShortProperty("n", (short) 3);
    session.createProducer(queue).send(sent, DeliveryMode.PERSISTENT, 2, 0);

    assertThat(browse(session, queue, null)).containsExactly("a", "b", "c");
    for (String selector :
        List.of(
            "JMSCorrelationID = 'request'",
            "JMSXGroupID = 'g'",
            "n > 2.5",
            "JMSPriority < 4",
            "JMSMessageID = '" + sent.getJMSMessageID() + "'",
            "text IS NULL AND JMSDeliveryMode = 'PERSISTENT' AND JMSTimestamp = "
                + sent.getJMSTimestamp())) {
      assertThat(browse(session, queue, selector)).as(selector).containsExactly("c");
    }
    expect(session.createConsumer(queue), "a", "b", "c");
    assertThat(browse(session, queue, null)).isEmpty();
  }

  @Test
  void aBrowserReadsManyPages() throws Exception {
    String[] texts = IntStream.range(0, 1_200).mapToObj(Integer::toString).toArray(String[]::new);
    Session batch = jms.transacted();
    send(batch, queue, texts);
    batch.commit();

    assertThat(browse(session, queue, null)).containsExactly(texts);
    assertThat(browse(jms.session("jms.prefetchPolicy.all=0"), queue, "text IN ('3', '4', '1150')"))
        .containsExactly("3", "4", "1150");
  }

  @Test
  void higherPrioritiesComeFirst() throws Exception {
    MessageProducer producer = session.createProducer(queue);
    for (int priority : List.of(0, 3, 4, 9, 5)) {
      producer.send(
          session.createTextMessage("p" + priority), DeliveryMode.PERSISTENT, priority, 0);
    }
    expect(session.createConsumer(queue), "p9", "p5", "p4", "p3", "p0");
  }

  @Test
  void aDelayedMessageWaitsForItsDeliveryTime() throws Exception {
    for (Destination to : List.of(queue, session.createTopic(Amqp.name()))) {
      MessageConsumer consumer = session.createConsumer(to);
      MessageProducer producer = session.createProducer(to);
      for (long delay : List.of(3_600_000L, 200L)) {
        producer.setDeliveryDelay(delay);
        producer.send(session.createTextMessage("after " + delay));
      }
      Message due = next(consumer);
      assertThat(due.getBody(String.class)).isEqualTo("after 200");
      assertThat(due.getJMSDeliveryTime()).isLessThanOrEqualTo(System.currentTimeMillis());
      expect(consumer);
    }
    assertThat(browse(session, queue, null)).isEmpty();
  }

  @Test
  void anExpiredMessageIsNotDelivered() throws Exception {
    session
        .createProducer(queue)
        .send(session.createTextMessage("old"), DeliveryMode.PERSISTENT, 4, 1);
    send(session, queue, "new");
    Amqp.eventually().until(() -> browse(session, queue, null).size() == 1);
    expect(jms.session("jms.localMessageExpiry=false").createConsumer(queue), "new");
  }

  @Test
  void aDeadLetterKeepsItsTypesAndNoLongerExpires() throws Exception {
    TestBroker.onlyFunes();
    MessageConsumer dead = session.createConsumer(queue);
    Queue source =
        session.createQueue(
            Amqp.queue(BROKER.channel(), Amqp.deadLettersTo(queue.getQueueName(), Map.of())));
    Message sent = session.createTextMessage("late");
    sent.setByteProperty("b", (byte) 1);
    sent.setJMSType("order");
    session.createProducer(source).send(sent, DeliveryMode.PERSISTENT, 4, 1);

    TextMessage received = (TextMessage) next(dead);
    assertThat(received.getText()).isEqualTo("late");
    assertThat(received.getObjectProperty("b")).isEqualTo((byte) 1);
    assertThat(received.getJMSType()).isEqualTo("order");
    assertThat(received.getJMSTimestamp()).isEqualTo(sent.getJMSTimestamp());
    assertThat(received.getJMSExpiration()).isZero();
  }

  @Test
  void onlyAMessageThatTheApplicationSawIsMarkedAsRedelivered() throws Exception {
    send(session, queue, "done", "seen", "prefetched");
    try (MessageConsumer first = session.createConsumer(queue)) {
      next(first);
    }
    try (Connection second = jms.connect()) {
      next(second.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(queue));
    }

    MessageConsumer third = session.createConsumer(queue);
    assertThat(next(third).getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
    assertThat(next(third).getJMSRedelivered()).isFalse();
  }

  @Test
  void repliesReachTemporaryDestinations() throws Exception {
    Session server = jms.session();
    MessageConsumer requests = server.createConsumer(queue);
    TemporaryQueue temporary = session.createTemporaryQueue();
    for (Destination replies : List.of(temporary, session.createTemporaryTopic())) {
      try (MessageConsumer consumer = session.createConsumer(replies)) {
        Message request = session.createMessage();
        request.setJMSReplyTo(replies);
        session.createProducer(queue).send(request);
        send(server, next(requests).getJMSReplyTo(), "reply");
        expect(consumer, "reply");
      }
    }
    temporary.delete();
    TestBroker.onlyFunes();
    String name = temporary.getQueueName().substring("/queues/".length());
    var channel = BROKER.channel();
    assertThat(Amqp.error(channel, () -> channel.queueDeclarePassive(name))).contains("NOT_FOUND");
  }

  @Test
  void aGroupIsWithOneConsumerAtATime() throws Exception {
    if (System.getProperty("amqp.peer") == null) {
      try (Admin admin =
          Admin.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build())) {
        admin.queues().create(queue.getQueueName(), QueueSettings.DEFAULTS.withOrderedByKey(true));
      }
    }
    MessageProducer producer = session.createProducer(queue);
    for (String text : List.of("a1", "b1", "a2")) {
      Message message = session.createTextMessage(text);
      message.setStringProperty("JMSXGroupID", text.substring(0, 1));
      producer.send(message);
    }
    MessageConsumer first =
        jms.connect("jms.prefetchPolicy.all=0")
            .createSession(Session.CLIENT_ACKNOWLEDGE)
            .createConsumer(queue);
    Message held = next(first);
    assertThat(held.getStringProperty("JMSXGroupID")).isEqualTo("a");
    try (MessageConsumer second = session.createConsumer(queue)) {
      expect(second, "b1");
    }
    held.acknowledge();
    expect(first, "a2");
  }

  @Test
  void selectorsWorkOnAStream() throws Exception {
    TestBroker.onlyFunes();
    Queue stream =
        session.createQueue(Amqp.queue(BROKER.channel(), Map.of("x-queue-type", "stream")));
    send(session, stream, "a1", "b1");
    MessageConsumer consumer = session.createConsumer(stream, "text LIKE 'a%'");
    send(session, stream, "b2", "a2");

    expect(consumer, "a1", "a2");
    assertThat(browse(session, stream, "text LIKE 'b%'")).containsExactly("b1", "b2");
  }

  @Test
  void aConsumerThatAttachesToAStreamAgainSkipsNothing() throws Exception {
    TestBroker.onlyFunes();
    Queue stream =
        session.createQueue(Amqp.queue(BROKER.channel(), Map.of("x-queue-type", "stream")));
    try (MessageConsumer consumer = session.createConsumer(stream)) {
      send(session, stream, "before");
      expect(consumer, "before");
    }
    send(session, stream, "meanwhile");

    expect(session.createConsumer(stream), "before", "meanwhile");
  }

  @Test
  void aBrowserReadsAllOfAStreamThatFillsTheSocket() throws Exception {
    TestBroker.onlyFunes();
    Queue stream =
        session.createQueue(Amqp.queue(BROKER.channel(), Map.of("x-queue-type", "stream")));
    var producer = session.createProducer(stream);
    for (int i = 0; i < 6; i++) {
      producer.send(session.createTextMessage("x".repeat(3 << 20)));
    }

    assertThat(browse(session, stream, null).stream().map(String::length))
        .hasSize(6)
        .containsOnly(3 << 20);
  }

  @Test
  void aTemporaryQueueCanBeBrowsed() throws Exception {
    queue = session.createTemporaryQueue();
    send(session, queue, "a", "b");

    assertThat(browse(session, queue, null)).containsExactly("a", "b");
    assertThat(browse(session, queue, "text = 'b'")).containsExactly("b");
    expect(session.createConsumer(queue), "a", "b");
  }
}
