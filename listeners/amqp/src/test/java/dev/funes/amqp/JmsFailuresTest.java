package dev.funes.amqp;

import static dev.funes.amqp.JmsClients.expect;
import static dev.funes.amqp.JmsClients.next;
import static dev.funes.amqp.JmsClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.QueueSettings;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One bad message or client must not stop a service. */
@Tag("cluster")
class JmsFailuresTest {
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
  void aPoisonMessageIsSetAsideAfterTenDeliveries() throws Exception {
    send(session, queue, "poison", "good");
    Session worker = jms.transacted();
    MessageConsumer consumer = worker.createConsumer(queue);

    for (int i = 0; i < 10; i++) {
      assertThat(next(consumer).getBody(String.class)).isEqualTo("poison");
      worker.rollback();
    }

    expect(consumer, "good");
    expectOneDeadLetter();
  }

  @Test
  void aMessageThatTheClientGivesUpOnIsKept() throws Exception {
    TestBroker.onlyFunes();
    send(session, queue, "poison", "good");
    Session worker =
        jms.connect("jms.redeliveryPolicy.maxRedeliveries=2")
            .createSession(Session.SESSION_TRANSACTED);
    MessageConsumer consumer = worker.createConsumer(queue);

    for (int i = 0; i < 3; i++) {
      next(consumer);
      worker.rollback();
    }

    expect(consumer, "good");
    expectOneDeadLetter();
  }

  @Test
  void aReplyToADepartedRequesterDoesNotFailTheResponder() throws Exception {
    try (var requester = jms.connect()) {
      Session asking = requester.createSession();
      var request = asking.createMessage();
      request.setJMSReplyTo(asking.createTemporaryQueue());
      asking.createProducer(queue).send(request);
    }
    Session responder = jms.transacted();
    MessageConsumer requests = responder.createConsumer(queue);
    var gone = next(requests).getJMSReplyTo();

    for (Session each : List.of(session, responder)) {
      send(each, gone, "late");
      each.createProducer(null).send(gone, each.createMessage());
    }
    responder.commit();

    responder.close();
    expect(session.createConsumer(queue));
  }

  @Test
  void aSlowConsumerKeepsItsPrefetchBeyondTheTimeout() throws Exception {
    TestBroker.onlyFunes();
    queue = session.createQueue(Amqp.queue(BROKER.channel(), Map.of("x-consumer-timeout", 4_000)));
    send(session, queue, IntStream.range(0, 30).mapToObj(i -> "" + i).toArray(String[]::new));
    MessageConsumer slow = session.createConsumer(queue);

    for (int i = 0; i < 29; i++) {
      assertThat(next(slow).getBody(String.class)).isEqualTo("" + i);
      Thread.sleep(200);
    }

    expect(jms.session().createConsumer(queue));
    expect(slow, "29");
  }

  @Test
  void aCommitIsRolledBackIfAnotherConsumerHasItsMessage() throws Exception {
    try (Admin admin = admin()) {
      send(session, queue, "a");
      Session first =
          jms.connect("jms.prefetchPolicy.all=0").createSession(Session.SESSION_TRANSACTED);
      next(first.createConsumer(queue));
      admin.queues().rewind(queue.getQueueName()); // Ends the lease, as a network partition would.
      Session second = jms.transacted();
      next(second.createConsumer(queue));

      assertThatThrownBy(first::commit)
          .isInstanceOf(TransactionRolledBackException.class)
          .hasMessageContaining("lease");

      second.commit();
    }
  }

  @Test
  void aQueueDeliversAMessageMoreThanTenTimesOnceItsLimitIsLifted() throws Exception {
    send(session, queue, "poison");
    liftLimit(queue.getQueueName());
    Session worker = jms.transacted();

    rollBackTwelveTimes(worker, worker.createConsumer(queue));
  }

  @Test
  void aDurableSubscriptionKeepsItsLiftedLimitWhenItsConsumerReturns() throws Exception {
    Topic topic = session.createTopic(Amqp.name());
    Session worker = jms.connect("jms.clientID=worker").createSession(Session.SESSION_TRANSACTED);
    worker.createDurableConsumer(topic, "retries").close();
    liftLimit("jms-subscription-durable.worker.retries");
    send(session, topic, "poison");

    rollBackTwelveTimes(worker, worker.createDurableConsumer(topic, "retries"));
  }

  @Test
  void onlyOneOfTwoWorkersWithTheSameMessageCommitsItsResult() throws Exception {
    try (Admin admin = admin()) {
      Queue results = session.createQueue(Amqp.name());
      send(session, queue, "job");
      Session first =
          jms.connect("jms.prefetchPolicy.all=0").createSession(Session.SESSION_TRANSACTED);
      next(first.createConsumer(queue));
      send(first, results, "first");
      admin.queues().rewind(queue.getQueueName());
      Session second = jms.transacted();
      next(second.createConsumer(queue));
      send(second, results, "second");
      second.commit();

      assertThatThrownBy(first::commit).isInstanceOf(TransactionRolledBackException.class);
      assertThat(BROKER.channel().messageCount(results.getQueueName())).isOne();
      expect(session.createConsumer(results), "second");
    }
  }

  private static void liftLimit(String queue) {
    try (Admin admin = admin()) {
      admin
          .queues()
          .alter(queue, QueueSettings.DEFAULTS.withDeliveriesMax(QueueSettings.UNLIMITED));
    }
  }

  private static void rollBackTwelveTimes(Session worker, MessageConsumer consumer)
      throws JMSException {
    for (int delivery = 1; delivery <= 12; delivery++) {
      assertThat(next(consumer).getIntProperty("JMSXDeliveryCount")).isEqualTo(delivery);
      worker.rollback();
    }
  }

  private void expectOneDeadLetter() {
    if (System.getProperty("amqp.peer") == null) {
      try (Admin admin = admin()) {
        Amqp.eventually().until(() -> admin.queues().redrive(queue.getQueueName()) == 1);
      }
    }
  }

  private static Admin admin() {
    return Admin.open(ClientConfig.builder().servers(BROKER.cluster().addresses()).build());
  }
}
