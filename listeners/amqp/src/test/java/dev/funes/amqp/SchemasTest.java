package dev.funes.amqp;

import static dev.funes.amqp.Amqp.PATIENCE;
import static dev.funes.amqp.Amqp.error;
import static dev.funes.amqp.Amqp.eventually;
import static dev.funes.amqp.Amqp.exchange;
import static dev.funes.amqp.Amqp.get;
import static dev.funes.amqp.Amqp.queue;
import static dev.funes.amqp.Amqp.ready;
import static dev.funes.amqp.Amqp.send;
import static dev.funes.amqp.Amqp.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.proto.v1.AlterTopicRequest;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.RegisterSchemaRequest;
import dev.funes.proto.v1.SchemaServiceGrpc;
import dev.funes.proto.v1.SchemaType;
import dev.funes.proto.v1.TopicSchema;
import dev.funes.proto.v1.TopicServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Queues whose topics have a schema. */
@Tag("cluster")
class SchemasTest {

  @RegisterExtension static final TestBroker broker = new TestBroker();

  @RegisterExtension final JmsClients jms = new JmsClients(broker);

  private Channel channel;
  private String strict;

  @BeforeEach
  void declare() throws Exception {
    channel = broker.channel();
    strict = queue(channel);
    ManagedChannel grpc =
        Grpc.newChannelBuilder(broker.cluster().address(1), InsecureChannelCredentials.create())
            .build();
    try {
      var register = RegisterSchemaRequest.newBuilder().setSubject("amounts");
      register
          .getSchemaBuilder()
          .setType(SchemaType.SCHEMA_TYPE_JSON)
          .setText("{\"properties\":{\"n\":{\"type\":\"integer\"}}}");
      var _ = SchemaServiceGrpc.newBlockingStub(grpc).registerSchema(register.build());
      var alter =
          AlterTopicRequest.newBuilder()
              .setName(strict)
              .setSchema(TopicSchema.newBuilder().setSubject("amounts"));
      var _ = TopicServiceGrpc.newBlockingStub(grpc).alterTopic(alter.build());
    } finally {
      grpc.shutdownNow();
    }
  }

  @Test
  void theTextOfAJmsMessageIsValidated() throws Exception {
    var session = jms.session();
    var queue = session.createQueue(strict);
    assertThatThrownBy(() -> JmsClients.send(session, queue, "{\"n\":\"one\"}"))
        .hasMessageContaining("field n: string found, integer expected");
    JmsClients.send(session, queue, "{\"n\":1}");
    JmsClients.expect(session.createConsumer(queue), "{\"n\":1}");
  }

  @Test
  void anInvalidMessageReachesNoQueueAndFailsNoOtherClient() throws Exception {
    String open = queue(channel);
    String events = exchange(channel, "fanout");
    channel.queueBind(open, events, "");
    channel.queueBind(strict, events, "");
    Channel other = broker.channel();
    List<String> bodies = IntStream.range(0, 100).mapToObj(i -> "{\"n\":" + i + "}").toList();

    channel.confirmSelect();
    for (int i = 0; i < bodies.size(); i++) {
      // Every other message needs no validation, and must not overtake the one before it.
      channel.basicPublish(i % 2 == 0 ? events : "", open, null, bodies.get(i).getBytes(UTF_8));
    }
    String error =
        error(other, () -> other.basicPublish(events, "", null, "{\"n\":\"x\"}".getBytes(UTF_8)));
    channel.waitForConfirmsOrDie(PATIENCE.toMillis());

    assertThat(error).contains("406", "field n").doesNotContain(strict);
    assertThat(ready(channel, strict)).isEqualTo(50);
    assertThat(ready(channel, open)).isEqualTo(100);
    assertThat(new Inbox(channel, open, true).bodies(100)).isEqualTo(bodies);
  }

  @Test
  void aRecordOfAnExchangesTopicReachesTheQueuesThatAcceptIt() throws Exception {
    String open = queue(channel);
    String events = exchange(channel, "fanout");
    channel.queueBind(open, events, "");
    channel.queueBind(strict, events, "");
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers(broker.cluster().addresses()).build())) {
      for (String value : List.of("text", "{}")) {
        producer.send(ProducerRecord.of("exchange." + events, null, value.getBytes(UTF_8))).join();
      }
    }

    assertThat(new Inbox(channel, open, true).bodies(2)).containsExactly("text", "{}");
    assertThat(text(get(channel, strict).getBody())).isEqualTo("{}");
  }

  @Test
  void aDeadLetterThatItsTargetRejectsStaysAndBlocksNoOther() throws Exception {
    String source =
        queue(channel, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", strict));
    send(channel, source, "{\"n\":\"x\"}", "{\"n\":1}");
    for (int i = 0; i < 2; i++) {
      channel.basicReject(get(channel, source).getEnvelope().getDeliveryTag(), false);
    }

    assertThat(text(get(channel, strict).getBody())).isEqualTo("{\"n\":1}");
    assertThat(ready(channel, strict)).isZero();
    ManagedChannel grpc =
        Grpc.newChannelBuilder(broker.cluster().address(1), InsecureChannelCredentials.create())
            .build();
    try {
      var request = ListDeadLettersRequest.newBuilder().setQueue(source).build();
      eventually()
          .untilAsserted(() ->
              assertThat(
                      QueueServiceGrpc.newBlockingStub(grpc)
                          .listDeadLetters(request)
                          .getDeadLettersList())
                  .extracting(letter -> letter.getPosition().getOffset())
                  .containsExactly(0L));
    } finally {
      grpc.shutdownNow();
    }
  }
}
