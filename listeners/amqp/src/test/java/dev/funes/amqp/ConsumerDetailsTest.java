package dev.funes.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.PeekPage;
import dev.funes.client.QueueConsumer;
import dev.funes.client.QueueHolder;
import dev.funes.client.QueueOptions;
import dev.funes.client.QueuePosition;
import dev.funes.client.QueueRecordState;
import jakarta.jms.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the description of a queue tells about its consumers. */
@Tag("cluster")
class ConsumerDetailsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();
  @RegisterExtension final JmsClients jms = new JmsClients(BROKER);

  private final String queue = Amqp.name();
  private ClientConfig config;
  private Admin admin;

  @BeforeEach
  void connect() {
    TestBroker.onlyFunes();
    config = ClientConfig.builder().servers(BROKER.cluster().addresses()).build();
    admin = Admin.open(config);
  }

  @AfterEach
  void close() {
    if (admin != null) {
      admin.close();
    }
  }

  @Test
  void aStuckConsumerIsShownWithItsTagAddressPrefetchAndRecords() throws Exception {
    Instant before = Instant.now();
    Channel channel = withMessages(5, Map.of("x-consumer-timeout", 7_200_000));
    channel.basicQos(3);
    channel.basicConsume(queue, false, "billing-7", new DefaultConsumer(channel));

    QueueHolder stuck = consumer(each -> each.leased() == 3);
    assertThat(stuck.tag()).isEqualTo("billing-7");
    assertThat(stuck.protocol()).isEqualTo("amqp");
    assertThat(stuck.address()).matches("127\\.0\\.0\\.1:\\d+");
    assertThat(stuck.prefetch()).isEqualTo(3);
    assertThat(stuck.asking()).isFalse();
    assertThat(stuck.held()).extracting(QueuePosition::offset).containsExactly(0L, 1L, 2L);

    PeekPage first = admin.queues().leased(queue, stuck.id(), QueuePosition.FIRST, 2);
    PeekPage second = admin.queues().leased(queue, stuck.id(), first.next(), 2);
    assertThat(offsets(first)).containsExactly(0L, 1L);
    assertThat(offsets(second)).containsExactly(2L);
    assertThat(second.next()).isNull();
    QueueRecordState state = first.records().getFirst().state();
    assertThat(state.explanation()).contains("\"billing-7\" at " + stuck.address());
    assertThat(state.until())
        .isBetween(
            before.plus(Duration.ofMinutes(119)), Instant.now().plus(Duration.ofMinutes(121)));
  }

  /** Celery has only this limit, and raises it for each scheduled task. */
  @Test
  void thePrefetchOfTheChannelIsShownAndFollowsChanges() throws Exception {
    Channel channel = withMessages(5, Map.of());
    channel.basicQos(2, true);
    channel.basicConsume(queue, false, new DefaultConsumer(channel));
    assertThat(consumer(each -> each.leased() == 2).prefetch()).isEqualTo(2);

    channel.basicQos(4, true);
    var _ = consumer(each -> each.leased() == 4 && Integer.valueOf(4).equals(each.prefetch()));
  }

  @Test
  void aClientWithoutASubscriptionIsListedWhileItHoldsRecords() throws Exception {
    var _ = withMessages(2, Map.of()).basicGet(queue, false);

    var described = admin.queues().describe(queue);
    assertThat(described.consumers()).isEmpty();
    assertThat(described.otherHolders())
        .singleElement()
        .satisfies(each -> assertThat(each.address()).startsWith("127.0.0.1:"))
        .satisfies(each -> assertThat(each.held()).containsExactly(QueuePosition.FIRST));
    assertThat(admin.queues().leased(queue, "", QueuePosition.FIRST, 9).records())
        .singleElement()
        .satisfies(each -> assertThat(each.state().until()).isNull());
    assertThat(admin.queues().leased(queue, "other", QueuePosition.FIRST, 9).records()).isEmpty();
  }

  @Test
  void jmsAndNativeConsumersAreShownWithTheirSelectorsAndPrefetch() throws Exception {
    Session session = jms.session("jms.prefetchPolicy.all=25");
    session.createConsumer(session.createQueue(queue), "region = 'eu'");
    String longSelector = "id IN (" + "'abc', ".repeat(200) + "'z')";
    var options = QueueOptions.DEFAULTS.withPrefetch(7).withSelector(longSelector);

    try (QueueConsumer other = QueueConsumer.open(config, queue, options)) {
      QueueHolder ofJms = consumer(each -> Integer.valueOf(25).equals(each.prefetch()));
      assertThat(ofJms.selector()).isEqualTo("region = 'eu'");
      QueueHolder ofJava = consumer(each -> each.id().equals(other.id()) && each.asking());
      assertThat(ofJava.prefetch()).isEqualTo(7);
      assertThat(ofJava.address()).startsWith("127.0.0.1:");
      assertThat(ofJava.selector()).isEqualTo(longSelector.substring(0, 497) + "...");
    }
  }

  @Test
  void explainNamesTheSelectorAndTheGroupThatKeepRecordsWaiting() throws Exception {
    Session session = jms.session();
    var destination = session.createQueue(queue);
    session.createConsumer(destination, "text = 'none'");
    for (int i = 0; i < 2; i++) {
      var message = session.createTextMessage("a");
      message.setStringProperty("JMSXGroupID", "g");
      session.createProducer(destination).send(message);
    }
    awaitFinding("no-selector-match", "\"text = 'none'\"");

    Channel channel = BROKER.channel();
    channel.basicQos(1);
    channel.basicConsume(queue, false, "billing-7", new DefaultConsumer(channel));
    var _ = consumer(each -> each.leased() == 1);
    session.createConsumer(destination);
    awaitFinding(
        "behind-key", "0:1 waits for 0:0, which has the same key and is held by \"billing-7\"");
    awaitFinding("prefetch-full", "\"billing-7\" at 127.0.0.1:");
  }

  @Test
  void explainNamesTheDeliveryRate() throws Exception {
    Channel channel = withMessages(500, Map.of("x-delivery-rate", 1));
    channel.basicConsume(queue, true, new DefaultConsumer(channel));

    awaitFinding("delivery-rate", "1 record a second");
  }

  private void awaitFinding(String code, String text) {
    await()
        .atMost(Amqp.PATIENCE)
        .untilAsserted(() ->
            assertThat(admin.diagnostics().explainQueue(queue).findings())
                .anyMatch(each -> each.code().equals(code) && each.text().contains(text)));
  }

  private Channel withMessages(int count, Map<String, Object> arguments) throws Exception {
    Channel channel = BROKER.channel();
    channel.queueDeclare(queue, true, false, false, arguments);
    channel.confirmSelect();
    for (int i = 0; i < count; i++) {
      channel.basicPublish("", queue, null, new byte[1]);
    }
    channel.waitForConfirmsOrDie();
    return channel;
  }

  private QueueHolder consumer(Predicate<QueueHolder> wanted) {
    return await()
        .atMost(Amqp.PATIENCE)
        .until(
            () -> admin.queues().describe(queue).consumers().stream().filter(wanted).toList(),
            found -> !found.isEmpty())
        .getFirst();
  }

  private static List<Long> offsets(PeekPage page) {
    return page.records().stream().map(each -> each.record().offset()).toList();
  }
}
