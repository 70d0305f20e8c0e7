package dev.funes.amqp.v1;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.ConsumerBuilder;
import com.rabbitmq.client.amqp.Publisher;
import dev.funes.amqp.Amqp;
import dev.funes.amqp.TestBroker;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** RabbitMQ's filter expressions. RabbitMQ passes these tests too. */
@Tag("cluster")
@Tag("portable")
class StreamFiltersTest {
  @RegisterExtension static final TestBroker broker = new TestBroker();
  @RegisterExtension final Amqp10Clients clients = new Amqp10Clients(broker);

  private Connection connection;
  private String stream;

  @BeforeEach
  void publish() throws Exception {
    stream = Amqp.queue(broker.channel(), Map.of("x-queue-type", "stream"));
    connection = clients.connect();
    Publisher publisher = connection.publisherBuilder().queue(stream).build();
    Amqp10Clients.publish(
        publisher,
        publisher
            .message(new byte[1])
            .subject("order.new")
            .priority((byte) 7)
            .creationTime(1_000)
            .messageId(new byte[] {1, 2})
            .property("n", 7)
            .property("d", 1.5)
            .property("s", "it's")
            .property("yes", true)
            .property("a-b", "&x")
            .propertySymbol("symbol", "s"));
    Amqp10Clients.publish(
        publisher,
        publisher.message(new byte[1]).subject("last").property("n", 8).property("s", "end"));
  }

  @Test
  void sqlConditionsAreTrueFalseOrUnknown() throws Exception {
    assertTruth(
        "true",
        "n = 7.0",
        "n != 8",
        "n % 2 = 1",
        "n / 2 = 3.5",
        "-n < +d * 2",
        "n = 007",
        "s = \"it's\"",
        "s > 'a'",
        "symbol = 's'",
        "yes",
        "[a-b] = '&x'",
        "a.n IN (1, 7)",
        "h.priority > 4",
        "p.subject LIKE 'order._%'",
        "properties.creation_time < UTC() - 1",
        "p.message_id = 0x0102",
        "p.reply_to IS NULL",
        "n <> '7'",
        "n IN (7.0)",
        "symbol LIKE 's'");
    assertTruth(
        "false",
        "n / 2 = 3",
        "n = '7'",
        "n > '7'",
        "n IN ('7')",
        "yes > FALSE",
        "none AND FALSE",
        "n IN (1, none)");
    assertTruth(
        "unknown",
        "n LIKE '7'",
        "none = 1",
        "none IN (1)",
        "none LIKE '%'",
        "n / 0 = 1",
        "n % 1.5 = 1",
        "s + 1 = 1",
        "n");
  }

  @Test
  void propertyFiltersMatchValuesPrefixesAndSuffixes() throws Exception {
    assertThat(first(filter -> filter.subject("&p:la"))).isEqualTo("last");
    assertThat(first(filter -> filter.property("s", "&s:nd"))).isEqualTo("last");
    assertThat(first(filter -> filter.subject("&p:").property("n", 8L))).isEqualTo("last");
    assertThat(
            first(filter ->
                filter.creationTime(1_000).messageId(new byte[] {1, 2}).property("a-b", "&&x")))
        .isEqualTo("order.new");
  }

  @Test
  void aTimestampIsNotTakenForAnOffset() throws Exception {
    assertThat(first(filter -> filter.stream().offset(1).filter())).isEqualTo("last");
    assertThat(first(filter -> filter.stream().offset(Instant.ofEpochMilli(1)).filter()))
        .isEqualTo("order.new");
  }

  @Test
  void anUnknownOrInvalidFilterRefusesTheLink() throws Exception {
    TestBroker.onlyFunes();
    assertThat(refusal("example:xquery", "q")).contains("amqp:not-implemented", "example:xquery");
    assertThat(refusal("amqp:sql-filter", "m.x = 1")).contains("the field m.x");
    assertThat(refusal("amqp:sql-filter", 1)).contains("must have a value of type String");
    assertThat(refusal("amqp:properties-filter", Map.of("colour", 1))).contains("'colour'");
    assertThat(refusal("apache.org:no-local-filter:list", List.of()))
        .contains("no-local", "on a queue");
  }

  private String refusal(String descriptor, Object value) throws IOException {
    Attach link = FrameClient.receiver("/queues/" + stream);
    link.getSource()
        .setFilter(
            Map.of(
                Symbol.valueOf("f"), new UnknownDescribedType(Symbol.valueOf(descriptor), value)));
    FrameClient client = clients.session();
    client.request(link);
    return client.error();
  }

  private void assertTruth(String expected, String... conditions) throws InterruptedException {
    for (String condition : conditions) {
      assertThat(truth(condition)).as(condition).isEqualTo(expected);
    }
  }

  private String truth(String condition) throws InterruptedException {
    if (selects(condition)) {
      return "true";
    }
    return selects("NOT (" + condition + ")") ? "false" : "unknown";
  }

  private boolean selects(String condition) throws InterruptedException {
    return !first(filter -> filter.sql(condition + " OR p.subject = 'last'")).equals("last");
  }

  /** Returns the subject of the first message that the filter selects. */
  private String first(UnaryOperator<ConsumerBuilder.StreamFilterOptions> filter)
      throws InterruptedException {
    BlockingQueue<String> subjects = new LinkedBlockingQueue<>();
    ConsumerBuilder consumer =
        connection
            .consumerBuilder()
            .queue(stream)
            .messageHandler((_, message) -> subjects.add(message.subject()));
    try (var _ =
        filter
            .apply(
                consumer.stream().offset(ConsumerBuilder.StreamOffsetSpecification.FIRST).filter())
            .stream()
            .builder()
            .build()) {
      return Amqp10Clients.next(subjects);
    }
  }
}
