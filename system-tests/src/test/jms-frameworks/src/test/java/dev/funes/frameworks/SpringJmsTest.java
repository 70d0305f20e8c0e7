package dev.funes.frameworks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;

/** Spring JMS as Spring Boot configures it, which gives listeners transacted sessions. */
final class SpringJmsTest {
  private final String queue = Broker.unusedName();
  @AutoClose private ConfigurableApplicationContext context;
  private JmsTemplate jms;

  @Test
  void aListenerRepliesToARequestWithAGroup() throws JMSException {
    start(Responder.class).mayReply.countDown();

    assertThat(request("order").getBody(String.class)).isEqualTo("re: order");
  }

  @Test
  void aDepartedRequesterDoesNotFailTheResponder() throws Exception {
    Responder responder = start(Responder.class);
    jms.setReceiveTimeout(100);
    assertThat(request("abandoned")).isNull();

    responder.mayReply.countDown();
    jms.setReceiveTimeout(Broker.PATIENCE_MILLIS);

    assertThat(request("next").getBody(String.class)).isEqualTo("re: next");
    assertThat(responder.received.take(2)).containsExactly("abandoned", "next");
  }

  @Test
  void receiveSelectedTakesOnlyItsReply() throws JMSException {
    start(Application.class);
    for (String id : List.of("c0", "c1", "c2")) {
      jms.convertAndSend(
          queue,
          id,
          message -> {
            message.setJMSCorrelationID(id);
            return message;
          });
    }

    for (String id : List.of("c1", "c2", "c0")) {
      Message reply = jms.receiveSelected(queue, "JMSCorrelationID = '" + id + "'");
      assertThat(reply.getBody(String.class)).isEqualTo(id);
      assertThat(reply.getJMSRedelivered()).isFalse();
    }
  }

  @Test
  void aListenerWithASelectorLeavesTheOtherMessages() throws InterruptedException {
    SelectiveListener listener = start(SelectiveListener.class);

    sendNumbers(5);

    assertThat(listener.received.take(3)).containsExactly("3", "4", "5");
    assertThat(jms.receiveAndConvert(queue)).isEqualTo("1");
    assertThat(jms.receiveAndConvert(queue)).isEqualTo("2");
  }

  @Test
  void aPoisonMessageIsSetAsideAfterTenDeliveries() throws InterruptedException {
    FailingListener listener = start(FailingListener.class);

    sendNumbers(5);

    assertThat(listener.received.take(14)).containsOnlyOnce("1", "3", "4", "5");
    jms.convertAndSend(queue, "last");
    assertThat(listener.received.take(1)).containsExactly("last");
  }

  /** The backlog waits in the client for twice the consumer timeout that ./run gives Funes. */
  @Test
  void aSlowListenerGetsItsBacklogOnceAndInOrder() throws InterruptedException {
    SlowListener listener = start(SlowListener.class);

    List<String> sent = sendNumbers(40);

    assertThat(listener.received.take(sent.size())).isEqualTo(sent);
  }

  private <T extends Application> T start(Class<T> application) {
    context = SpringApplication.run(application, "--queue=" + queue);
    jms = context.getBean(JmsTemplate.class);
    jms.setReceiveTimeout(Broker.PATIENCE_MILLIS);
    return context.getBean(application);
  }

  private Message request(String body) {
    return jms.sendAndReceive(
        queue,
        session -> {
          Message message = session.createTextMessage(body);
          message.setStringProperty("JMSXGroupID", "alice");
          return message;
        });
  }

  private List<String> sendNumbers(int count) {
    List<String> bodies = IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
    for (String body : bodies) {
      jms.convertAndSend(
          queue,
          body,
          message -> {
            message.setIntProperty("n", Integer.parseInt(body));
            return message;
          });
    }
    return bodies;
  }

  @EnableAutoConfiguration
  static class Application {
    final Inbox received = new Inbox();

    @Bean
    static ConnectionFactory connectionFactory() {
      return Broker.connectionFactory();
    }
  }

  static final class Responder extends Application {
    final CountDownLatch mayReply = new CountDownLatch(1);

    @JmsListener(destination = "${queue}")
    String reply(String body) throws InterruptedException {
      received.add(body);
      assertThat(mayReply.await(Broker.PATIENCE_MILLIS, MILLISECONDS)).isTrue();
      return "re: " + body;
    }
  }

  static final class SelectiveListener extends Application {
    @JmsListener(destination = "${queue}", selector = "n > 2")
    void receive(String body) {
      received.add(body);
    }
  }

  static final class FailingListener extends Application {
    @JmsListener(destination = "${queue}")
    void receive(String body) {
      received.add(body);
      if (body.equals("2")) {
        throw new IllegalArgumentException("poison");
      }
    }
  }

  static final class SlowListener extends Application {
    private static final Duration WORK = Duration.ofMillis(250);

    @JmsListener(destination = "${queue}")
    void receive(Message message) throws InterruptedException, JMSException {
      Thread.sleep(WORK);
      received.add(message.getJMSRedelivered() ? "redelivered" : message.getBody(String.class));
    }
  }
}
