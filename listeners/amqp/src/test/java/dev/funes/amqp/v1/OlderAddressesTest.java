package dev.funes.amqp.v1;

import static dev.funes.amqp.v1.FrameClient.receiver;
import static dev.funes.amqp.v1.FrameClient.sender;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.amqp.v1.message.AmqpTypes;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** It also runs against RabbitMQ. */
@Tag("cluster")
@Tag("portable")
class OlderAddressesTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(BROKER);

  @ParameterizedTest
  @CsvSource({
    "/queue/NAME, /queue/NAME",
    "/queue/NAME, /amq/queue/NAME",
    "/queue/NAME, /queue",
    "/topic/NAME.*, /topic/NAME.a",
    "/exchange/amq.direct/NAME, /exchange/amq.direct/NAME",
    "/exchange/amq.direct/NAME, /exchange/amq.direct"
  })
  void aTargetReachesItsSource(String source, String target) throws Exception {
    String name = Amqp.name();
    FrameClient consumer = clients.session();
    Attach link = consumer.attach(receiver(source.replace("NAME", name)));
    FrameClient producer = clients.session();
    producer.attach(sender(target.replace("NAME", name)));

    assertThat(
            producer.publish(
                0,
                AmqpTypes.encode(new Properties().setSubject(name), new Data("a".getBytes(UTF_8)))))
        .isInstanceOf(Accepted.class);
    consumer.send(consumer.credit(link, 1));
    assertThat(consumer.receive().text()).isEqualTo("a");
  }
}
