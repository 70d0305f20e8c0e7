package dev.funes.amqp;

import static dev.funes.amqp.JmsClients.expect;
import static dev.funes.amqp.JmsClients.next;
import static dev.funes.amqp.JmsClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class JmsTransactionsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final JmsClients jms = new JmsClients(BROKER);

  private Session plain;
  private Connection connection;
  private Session session;
  private Queue input;
  private Queue output;
  private MessageConsumer consumer;

  /** Each test starts in a transaction that has consumed one message and sent another. */
  @BeforeEach
  void begin() throws JMSException {
    plain = jms.session();
    connection = jms.connect();
    session = connection.createSession(Session.SESSION_TRANSACTED);
    input = plain.createQueue(Amqp.name());
    output = plain.createQueue(Amqp.name());
    send(plain, input, "in");
    consumer = session.createConsumer(input);
    next(consumer);
    send(session, output, "out");
  }

  @Test
  void aCommitStoresAndAcknowledgesEvenAfterItsConsumerWasClosed() throws Exception {
    String large = "x".repeat(300_000);
    session.createProducer(null).send(output, session.createTextMessage(large));
    Topic topic = session.createTopic(Amqp.name());
    MessageConsumer subscriber = plain.createConsumer(topic);
    send(session, topic, "event");
    consumer.close();
    MessageConsumer observer = plain.createConsumer(output);
    expect(observer);
    expect(subscriber);

    session.commit();
    connection.close();

    expect(observer, "out", large);
    expect(subscriber, "event");
    expect(plain.createConsumer(input));
  }

  @Test
  void aRollbackDiscardsWhatWasSentAndRedeliversInOrder() throws Exception {
    send(plain, input, "later");
    session.rollback();

    Message again = next(consumer);
    assertThat(again.getBody(String.class)).isEqualTo("in");
    assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
    assertThat(next(consumer).getJMSRedelivered()).isFalse();
    session.commit();
    expect(plain.createConsumer(output));
  }

  @Test
  void closingTheConnectionRollsBack() throws Exception {
    connection.close();

    assertThat(next(plain.createConsumer(input)).getJMSRedelivered()).isTrue();
    expect(plain.createConsumer(output));
  }

  @Test
  void aRefusedMessageRollsBackItsTransaction() throws Exception {
    TestBroker.onlyFunes();
    MessageProducer producer = session.createProducer(output);
    producer.setDeliveryDelay(Duration.ofDays(400).toMillis());
    producer.send(session.createMessage());

    assertRolledBack("x-opt-delivery-time");
  }

  @Test
  void aMissingQueueRollsBackTheTransaction() throws Exception {
    TestBroker.onlyFunes();
    session
        .createProducer(null)
        .send(session.createQueue("/queues/missing"), session.createMessage());

    assertRolledBack("no queue 'missing'");
  }

  @Test
  void aQueueThatIsDeletedBeforeTheCommitRollsItBack() throws Exception {
    TestBroker.onlyFunes();
    Queue deleted = session.createQueue(Amqp.name());
    send(session, deleted, "lost");
    BROKER.channel().queueDelete(deleted.getQueueName());

    assertRolledBack(deleted.getQueueName());
  }

  @Test
  void aFullQueueRollsBackWhatTheCommitHasAlreadyWritten() throws Exception {
    Queue full = queueForOne();
    send(plain, full, "fits");
    session.createProducer(output).send(session.createTextMessage("x".repeat(3 << 20)));
    send(session, full, "does not fit");

    assertRolledBack("length limit");
  }

  @Test
  void aQueueWithRoomTakesAWholeCommit() throws Exception {
    Queue small = queueForOne();
    send(session, small, "a", "b", "c");
    session.commit();

    expect(plain.createConsumer(small), "a", "b", "c");
  }

  @Test
  void aLargeCommitKeepsItsOrder() throws Exception {
    String[] texts =
        IntStream.range(0, 3_000).mapToObj(i -> i + "x".repeat(1_000)).toArray(String[]::new);
    send(session, input, texts);
    session.commit();
    expect(consumer, texts);
    session.commit();
    connection.close();

    expect(plain.createConsumer(input));
  }

  @Test
  void aCommitReachesATemporaryQueueAndConsumesFromIt() throws Exception {
    Queue temporary = session.createTemporaryQueue();
    MessageConsumer replies = session.createConsumer(temporary);
    send(session, temporary, "reply");
    session.commit();
    next(replies);
    send(session, output, "second");
    session.commit();
    replies.close();

    expect(session.createConsumer(temporary));
    expect(plain.createConsumer(output), "out", "second");
  }

  @Test
  void rollbacksCountTowardsTheDeliveryLimit() throws Exception {
    TestBroker.onlyFunes();
    Queue limited =
        session.createQueue(
            Amqp.queue(
                BROKER.channel(),
                Amqp.deadLettersTo(output.getQueueName(), Map.of("x-delivery-limit", 1))));
    send(plain, limited, "poison");
    MessageConsumer failing = session.createConsumer(limited);
    for (int i = 0; i < 2; i++) {
      next(failing);
      session.rollback();
    }
    expect(plain.createConsumer(output), "poison");
  }

  @Test
  void aRollbackRedeliversTheMessagesOfAStream() throws Exception {
    TestBroker.onlyFunes();
    Queue stream =
        session.createQueue(Amqp.queue(BROKER.channel(), Map.of("x-queue-type", "stream")));
    MessageConsumer reader = session.createConsumer(stream);
    send(plain, stream, "a", "b", "c");
    next(reader);
    session.commit();
    next(reader);
    session.rollback();

    expect(reader, "b", "c");
  }

  private void assertRolledBack(String cause) throws JMSException {
    assertThatThrownBy(session::commit)
        .isInstanceOf(TransactionRolledBackException.class)
        .hasMessageContainingAll("was rolled back", cause);
    expect(consumer, "in");
    send(session, output, "second attempt");
    session.commit();
    expect(plain.createConsumer(output), "second attempt");
  }

  private Queue queueForOne() throws Exception {
    TestBroker.onlyFunes();
    return session.createQueue(
        Amqp.queue(BROKER.channel(), Map.of("x-max-length", 1, "x-overflow", "reject-publish")));
  }
}
