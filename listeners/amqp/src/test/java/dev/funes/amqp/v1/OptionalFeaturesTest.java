package dev.funes.amqp.v1;

import static dev.funes.amqp.v1.FrameClient.receiver;
import static dev.funes.amqp.v1.FrameClient.sender;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import dev.funes.amqp.v1.filter.SourceFilters;
import java.io.IOException;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.DeleteOnNoLinks;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What clients may ask for without depending on it. It also runs against Artemis. */
@Tag("cluster")
class OptionalFeaturesTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(BROKER);

  @Test
  void aResumedLinkStartsAnew() throws Exception {
    expectDelivery(
        receiver(Amqp.name())
            .setUnsettled(Map.of(new Binary(new byte[1]), Accepted.getInstance())));
  }

  @Test
  void aDynamicSourceTakesASelectorAndAnyLifetimePolicy() throws Exception {
    Attach link = receiver(null);
    link.getSource()
        .setDynamic(true)
        .setFilter(SourceFilters.encode("color IS NULL", false))
        .setDynamicNodeProperties(
            Map.of(Symbol.valueOf("lifetime-policy"), DeleteOnNoLinks.getInstance()));
    expectDelivery(link);
  }

  @Test
  void aCoordinatorOffersWhatItHas() throws Exception {
    Symbol distributed = Symbol.valueOf("amqp:distributed-transactions");
    Coordinator offered =
        clients
            .session()
            .attach(sender(null).setTarget(new Coordinator().setCapabilities(distributed)))
            .getTarget();

    assertThat(offered.getCapabilities())
        .contains(Symbol.valueOf("amqp:local-transactions"))
        .doesNotContain(distributed);
  }

  private void expectDelivery(Attach request) throws IOException {
    FrameClient consumer = clients.session();
    Attach link = consumer.attach(request);
    FrameClient producer = clients.session();
    producer.attach(sender(link.getSource().getAddress()));
    producer.publish(0, FrameClient.data("a"));

    consumer.send(consumer.credit(link, 1));
    assertThat(consumer.receive().text()).isEqualTo("a");
  }
}
