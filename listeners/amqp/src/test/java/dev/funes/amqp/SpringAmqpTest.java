package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.amqp.AmqpRejectAndDontRequeueException;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;

/** Spring AMQP's admin, template and listener container. {@code -Damqp.peer} selects RabbitMQ. */
@Tag("cluster")
final class SpringAmqpTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("amqp");

  private static final long PATIENCE_MILLIS = 60_000;

  private static CachingConnectionFactory connections;
  private static RabbitAdmin admin;
  private static RabbitTemplate template;

  /** A listener as applications write it. */
  public static final class Shouter {
    public String handleMessage(String text) {
      return text.toUpperCase(Locale.ROOT);
    }
  }

  @BeforeAll
  static void connect() {
    connections = new CachingConnectionFactory();
    connections.setAddresses(System.getProperty("amqp.peer", CLUSTER.addresses("amqp")));
    connections.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
    connections.setPublisherReturns(true);
    admin = new RabbitAdmin(connections);
    template = new RabbitTemplate(connections);
    template.setMandatory(true);
    template.setReplyTimeout(PATIENCE_MILLIS);
  }

  @AfterAll
  static void disconnect() {
    template.destroy();
    connections.destroy();
  }

  @Test
  void aListenerRepliesToARequestThatAnExchangeRouted() {
    TopicExchange exchange = new TopicExchange("spring.requests");
    Queue queue = new Queue("spring.shout");
    admin.declareExchange(exchange);
    admin.declareQueue(queue);
    admin.declareBinding(BindingBuilder.bind(queue).to(exchange).with("shout.*"));

    SimpleMessageListenerContainer container =
        listen(queue, new MessageListenerAdapter(new Shouter()));
    try {
      assertThat(template.convertSendAndReceive("spring.requests", "shout.now", "hello"))
          .isEqualTo("HELLO");
    } finally {
      container.stop();
    }
  }

  @Test
  void anUnroutableMessageIsReturnedBeforeItsConfirm() throws Exception {
    CorrelationData sent = new CorrelationData();

    template.convertAndSend("amq.direct", "nobody", "lost", sent);

    assertThat(sent.getFuture().get(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).ack()).isTrue();
    assertThat(sent.getReturned().getReplyText()).isEqualTo("NO_ROUTE");
  }

  @Test
  void aMessageThatTheListenerRejectsReachesTheDeadLetterQueue() {
    Queue work =
        QueueBuilder.durable("spring.work")
            .deadLetterExchange("")
            .deadLetterRoutingKey("spring.failed")
            .build();
    List.of(work, new Queue("spring.failed")).forEach(admin::declareQueue);
    template.convertAndSend("spring.work", "poison");

    SimpleMessageListenerContainer container =
        listen(
            work,
            _ -> {
              throw new AmqpRejectAndDontRequeueException("cannot be processed");
            });
    try {
      Message dead = template.receive("spring.failed", PATIENCE_MILLIS);

      assertThat(dead.getBody()).asString().isEqualTo("poison");
      assertThat(dead.getMessageProperties().getXDeathHeader())
          .singleElement()
          .satisfies(death ->
              assertThat(List.of(death.get("queue"), death.get("reason"), death.get("count")))
                  .isEqualTo(List.of("spring.work", "rejected", 1L)));
    } finally {
      container.stop();
    }
  }

  private static SimpleMessageListenerContainer listen(Queue queue, MessageListener listener) {
    SimpleMessageListenerContainer container = new SimpleMessageListenerContainer(connections);
    container.setQueues(queue);
    container.setMessageListener(listener);
    container.setReceiveTimeout(50);
    container.start();
    return container;
  }
}
