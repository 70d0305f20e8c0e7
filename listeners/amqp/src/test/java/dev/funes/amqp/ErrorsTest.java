package dev.funes.amqp;

import static dev.funes.amqp.Amqp.bound;
import static dev.funes.amqp.Amqp.error;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.headers;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.ready;
import static dev.funes.amqp.Amqp.send;
import static dev.funes.amqp.TestBroker.onlyFunes;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The reply codes and texts of rejected methods. */
@Tag("cluster")
@Tag("portable")
class ErrorsTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();

  private interface Action {
    void run(Channel channel) throws Exception;
  }

  private Connection connection;

  @BeforeEach
  void connect() throws Exception {
    connection = broker.channel().getConnection();
  }

  @Test
  void whatDoesNotExistIsNotFound() throws Exception {
    String noQueue = "channel 404 NOT_FOUND - no queue 'none' in vhost '/'";
    String noExchange = "channel 404 NOT_FOUND - no exchange 'none' in vhost '/'";

    assertThat(errorOf(c -> c.queueDeclarePassive("none"))).isEqualTo(noQueue);
    assertThat(errorOf(c -> c.basicGet("none", true))).isEqualTo(noQueue);
    assertThat(errorOf(c -> new Inbox(c, "none", true))).isEqualTo(noQueue);
    assertThat(errorOf(c -> c.queuePurge("none"))).isEqualTo(noQueue);
    assertThat(errorOf(c -> c.queueBind("none", "amq.direct", ""))).isEqualTo(noQueue);
    assertThat(errorOf(c -> c.exchangeDeclarePassive("none"))).isEqualTo(noExchange);
    assertThat(errorOf(c -> bound(c, "none", ""))).isEqualTo(noExchange);
    assertThat(errorOf(c -> c.basicPublish("none", "", null, null))).isEqualTo(noExchange);
    assertThat(errorOf(c -> c.basicGet("", true))).endsWith("no previously declared queue");
    Channel channel = connection.createChannel();
    assertThat(channel.queueDelete("none").getMessageCount()).isZero();
    channel.exchangeDelete("none");
  }

  @Test
  void aRepeatedDeclarationIsComparedByMeaning() throws Exception {
    Channel channel = connection.createChannel();
    String queue = queue(channel, Map.of("x-message-ttl", 5000, "owner", "a"));
    String exchange = exchange(channel, "topic");

    channel.queueDeclare(queue, true, false, false, Map.of("x-message-ttl", 5000L, "owner", "b"));

    assertThat(errorOf(c -> c.queueDeclare(queue, true, false, false, Map.of("x-message-ttl", 1))))
        .isEqualTo(
            "channel 406 PRECONDITION_FAILED - inequivalent arg 'x-message-ttl' for queue '%s' in"
                + " vhost '/': received '1' but current is '5000'",
            queue);
    assertThat(errorOf(c -> c.exchangeDeclare(exchange, "direct")))
        .isEqualTo(
            "channel 406 PRECONDITION_FAILED - inequivalent arg 'type' for exchange '%s' in"
                + " vhost '/': received 'direct' but current is 'topic'",
            exchange);
  }

  @Test
  void reservedNamesAndConditionalDeletionsAreRejected() throws Exception {
    Channel channel = connection.createChannel();
    String queue = queue(channel);
    String exchange = exchange(channel, "fanout");
    channel.queueBind(queue, exchange, "");
    channel.basicQos(1);
    var _ = new Inbox(channel, queue, false);
    send(channel, queue, "a", "b");

    assertThat(errorOf(c -> c.exchangeDeclare("amq.mine", "direct"))).startsWith("channel 403");
    assertThat(errorOf(c -> c.queueDeclare("amq.mine", true, false, false, null)))
        .startsWith("channel 403");
    assertThat(errorOf(c -> c.queueBind(queue, "", "key"))).startsWith("channel 403");
    assertThat(errorOf(c -> c.exchangeDelete(exchange, true))).matches("channel 406 .* in use");
    assertThat(errorOf(c -> c.queueDelete(queue, true, false))).matches("channel 406 .* in use");
    assertThat(errorOf(c -> c.queueDelete(queue, false, true))).matches("channel 406 .* not empty");
  }

  @Test
  void invalidMethodsCloseOnlyTheirChannel() throws Exception {
    assertThat(errorOf(c -> c.basicAck(7, false))).endsWith("unknown delivery tag 7");
    assertThat(errorOf(Channel::txCommit)).endsWith("channel is not transactional");
    assertThat(
            errorOf(c -> {
              c.txSelect();
              c.confirmSelect();
            }))
        .endsWith("cannot switch from tx to confirm mode");
    assertThat(errorOf(c -> new Inbox(c, "amq.rabbitmq.reply-to", false)))
        .endsWith("reply consumer cannot acknowledge");
    assertThat(publishError(new BasicProperties.Builder().replyTo("amq.rabbitmq.reply-to").build()))
        .endsWith("fast reply consumer does not exist");
    assertThat(publishError(new BasicProperties.Builder().userId("boss").build()))
        .endsWith("user_id property set to 'boss' but authenticated user was 'guest'");
    assertThat(publishError(new BasicProperties.Builder().expiration("soon").build()))
        .startsWith("channel 406 PRECONDITION_FAILED - invalid expiration 'soon'");
    assertThat(publishError(headers(Map.of("CC", "one")))).startsWith("channel 406");
    assertThat(errorOf(c -> queue(c, Map.of("x-message-ttl", "1"))))
        .startsWith("channel 406 PRECONDITION_FAILED - invalid arg 'x-message-ttl'");
    assertThat(errorOf(c -> queue(c, Map.of("x-dead-letter-routing-key", "k"))))
        .startsWith("channel 406 PRECONDITION_FAILED - invalid arg 'x-dead-letter-routing-key'");
    assertThat(connection.isOpen()).isTrue();
  }

  @Test
  void whatRabbitMqDoesNotImplementClosesTheConnection() throws Exception {
    assertThat(errorOf(c -> c.basicPublish("", "q", false, true, null, null)))
        .isEqualTo("connection 540 NOT_IMPLEMENTED - immediate=true");
    assertThat(errorOf(c -> c.basicQos(1, 1, false)))
        .isEqualTo("connection 540 NOT_IMPLEMENTED - prefetch_size!=0 (1)");
    assertThat(errorOf(c -> c.basicRecover(false)))
        .isEqualTo("connection 540 NOT_IMPLEMENTED - requeue=false");
  }

  @Test
  void anUnknownExchangeTypeClosesTheChannel() throws Exception {
    assertThat(errorOf(c -> exchange(c, "x-random")))
        .contains("channel 406", "exchange type 'x-random'");
  }

  @Test
  void unsupportedFeaturesAreRejectedByName() throws Exception {
    onlyFunes();
    Map<String, Object> unsupported =
        Map.of("x-queue-type", "unheard-of", "x-overflow", "unheard-of");
    for (var argument : unsupported.entrySet()) {
      assertThat(errorOf(c -> queue(c, Map.ofEntries(argument))))
          .startsWith("channel 406 PRECONDITION_FAILED - invalid arg '" + argument.getKey())
          .contains("Funes does not support");
    }
    String queue = queue(connection.createChannel(), Map.of("x-queue-mode", "lazy"));
    assertThat(
            errorOf(c ->
                c.basicConsume(
                    queue, true, Map.of("x-stream-filter", "a"), (_, _) -> {}, (String _) -> {})))
        .contains("406", "'x-stream-filter'");
    assertThat(errorOf(c -> queue(c, Map.of("x-max-priority", 256))))
        .contains("406", "'x-max-priority'", "0 to 255");
    assertThat(errorOf(c -> exchange(c, "x-delayed-message"))).contains("406", "'x-delayed-type'");
  }

  @Test
  void messagesAndTransactionsHaveLimits() throws Exception {
    onlyFunes();
    String queue = queue(connection.createChannel());

    assertThat(errorOf(c -> c.basicPublish("", queue, null, new byte[34 << 20])))
        .contains(
            "channel 406", "message size 35651584 is larger than configured max size 34603008");
    assertThat(errorOf(c -> c.basicPublish("", queue, null, new byte[33 << 20])))
        .contains("channel 406", "with its headers, more than the limit");
    assertThat(publishError(headers(Map.of("funes-exchange", "forged"))))
        .contains("channel 406", "'funes-exchange' has the reserved prefix");
    assertThat(publishError(headers(Map.of("CC", Collections.nCopies(101, "key")))))
        .contains("channel 406", "100");
    assertThat(publishError(headers(Map.of("x-delay", Long.MAX_VALUE))))
        .contains("channel 406", "invalid x-delay");

    assertThat(ready(connection.createChannel(), queue)).isZero();
  }

  @Test
  void aReplyToANativeRequesterCannotBeDelayed() throws Exception {
    onlyFunes();
    BasicProperties delayed = headers(Map.of("x-delay", 1));

    assertThat(errorOf(c -> c.basicPublish("", "funes.reply.replies", delayed, null)))
        .contains("channel 406", "x-delay");
  }

  private String publishError(BasicProperties properties) throws Exception {
    return errorOf(channel -> channel.basicPublish("", "none", properties, null));
  }

  private String errorOf(Action action) throws Exception {
    if (!connection.isOpen()) {
      connect();
    }
    Channel channel = connection.createChannel();
    return error(channel, () -> action.run(channel));
  }
}
