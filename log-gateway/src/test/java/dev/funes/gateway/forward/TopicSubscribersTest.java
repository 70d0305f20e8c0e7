package dev.funes.gateway.forward;

import static dev.funes.gateway.TopicSession.EXCHANGE;
import static dev.funes.gateway.forward.ForwardingTest.deadLetters;
import static dev.funes.gateway.forward.TestClient.await;
import static dev.funes.gateway.forward.TestClient.header;
import static dev.funes.gateway.forward.TestClient.text;
import static dev.funes.record.MessageHeaders.DELIVER_AT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.OffsetQuery;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.DeadLetterPolicy;
import dev.funes.client.Policy;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.RoutingKeys;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.publish.MessageDispatcher;
import dev.funes.gateway.route.RouteTargets;
import dev.funes.gateway.session.TestSession;
import dev.funes.proto.v1.AlterQueueRequest;
import dev.funes.proto.v1.OverflowPolicy;
import dev.funes.proto.v1.QueueSettings;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import dev.funes.security.Principal;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What MQTT and STOMP subscribers get of the messages that reach amq.topic in other ways. */
@Tag("cluster")
@Timeout(120)
class TopicSubscribersTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static final AtomicInteger TESTS = new AtomicInteger();
  private static final long HOUR = 3_600_000;

  private final String key = "k" + TESTS.incrementAndGet();
  private final TestClient client = new TestClient(CLUSTER, 1);
  private final List<TestSession> sessions = new ArrayList<>();

  @AfterEach
  void close() {
    sessions.forEach(TestSession::close);
    client.api.close().join();
  }

  @Test
  void aDelayedMessageArrivesOnceWhenItIsDue() throws Exception {
    client.delayedExchange(key + "-delayed");
    client.fanout(key + "-plain");
    client.queue(key, QueueArguments.NONE);
    client.bind(EXCHANGE, key, key);
    TestSession session = subscriber();

    for (String exchange : List.of(key + "-delayed", key + "-plain", EXCHANGE)) {
      if (!exchange.equals(EXCHANGE)) {
        client.api.bind(new BindingSpec(exchange, EXCHANGE, true, "", Map.of(), Set.of())).join();
      }
      publish(exchange, "in an hour", header("x-delay", "" + HOUR));
      publish(exchange, exchange, header("x-delay", "300"));
      session.until(exchange);
    }
    client.publish(EXCHANGE, key, "end");

    List<String> expected = List.of(key + "-delayed", key + "-plain", EXCHANGE, "end");
    assertThat(session.until("end")).isEqualTo(expected);
    var consumer = client.consume(key);
    for (int i = 0; i < expected.size(); i++) {
      assertThat(text(consumer.next())).isIn(expected);
    }
    assertThat(client.figures(key).getReady()).isZero();
    assertThat(consumer.received).isEmpty();
  }

  @Test
  void aProducersDelayedRecordArrivesAndIsRetainedWhenItIsDue() throws Exception {
    TestSession session = subscriber();
    client.exclusiveQueue(key, QueueArguments.NONE);
    client.bind(EXCHANGE, key, key);
    long now = System.currentTimeMillis();
    Header retain = header(MessageHeaders.RETAIN, "true");

    produce("exchange.amq.topic", "soon", header(DELIVER_AT, "" + (now + 500)), retain);
    produce("exchange.amq.topic", "in an hour", header(DELIVER_AT, "" + (now + HOUR)), retain);

    session.until("soon");
    assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(now + 500);
    assertThat(text(client.consume(key).next())).isEqualTo("soon");
    TestSession later = subscriber();
    client.publish(EXCHANGE, key, "end");
    assertThat(session.until("end")).containsExactly("soon", "end");
    assertThat(later.until("end")).containsExactly("soon", "end");
  }

  @Test
  void aProducerCanScheduleARecordButNotNameItsExchange() throws Exception {
    client.delayedExchange(key);
    client.queue(key, QueueArguments.NONE);
    client.bind(key, key, "");
    long now = System.currentTimeMillis();

    produce("exchange." + key, "in an hour", header(DELIVER_AT, "" + (now + HOUR)));
    produce(
        "exchange." + key,
        "soon",
        header("x-delay", "10"),
        header(MessageHeaders.SCHEDULED, "forged"));

    Message got = client.consume(key).next();
    assertThat(List.of(text(got), got.exchange())).containsExactly("soon", key);
    assertThat(client.figures(key).getDelayed()).isZero();
    await(() ->
        assertThat(client.broker.metrics().scrape(client.context).join())
            .asString(UTF_8)
            .contains("funes_exchange_scheduled_records{topic=\"exchange." + key + "\"} 1"));
  }

  @Test
  void aLongDelayDoesNotHoldTheRetentionOfAllTopics() {
    TestSession session = subscriber();
    long before = endOffset();

    scheduleHoursAgo("later", System.currentTimeMillis() + HOUR);
    await(() -> assertThat(endOffset() - before).as("the record and its moved copy").isEqualTo(2));

    long due = System.currentTimeMillis() + 1_000;
    scheduleHoursAgo("soon", due);
    assertThat(session.until("soon")).containsExactly("soon");
    assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
  }

  @Test
  void aDeadLetterArrivesOnceWhileItWaitsForAFullQueue() throws Exception {
    String full = key + "-full";
    client.queue(full, QueueArguments.NONE);
    var limit =
        QueueSettings.newBuilder()
            .setLengthMax(1)
            .setOverflow(OverflowPolicy.OVERFLOW_POLICY_REJECT);
    var alter = AlterQueueRequest.newBuilder().setName(full).setSettings(limit).build();
    client.broker.queues().alter(client.context, alter).join();
    client.bind(EXCHANGE, full, key);
    client.publish("", full, "filler");
    client.queue(key, deadLetters(OptionalLong.of(0), EXCHANGE, null));
    TestSession session = subscriber();

    client.publish("", key, "first");
    session.until("first");
    client.publish("", key, "second");
    session.until("second");
    assertThat(client.figures(key).getDead()).isEqualTo(2);

    var worker = client.consume(full);
    assertThat(List.of(text(worker.next()), text(worker.next()), text(worker.next())))
        .containsExactlyInAnyOrder("filler", "first", "second");
    client.publish(EXCHANGE, key, "end");
    assertThat(session.until("end")).containsExactly("first", "second", "end");
  }

  @Test
  void aRetriedMessageDoesNotReplaceTheRetainedOne() throws Exception {
    client.queue(key, deadLetters(OptionalLong.empty(), EXCHANGE, null));
    client.bind(EXCHANGE, key, key);
    TestSession session = subscriber();
    session.api.publish(TestSession.message(key, "open", 1, true)).join();
    session.api.publish(TestSession.message(key, "closed", 1, true)).join();

    var worker = client.consume(key);
    worker.next(Disposition.REJECT);
    assertThat(List.of(text(worker.next()), text(worker.next()))).containsExactly("closed", "open");

    TestSession later = subscriber();
    client.publish(EXCHANGE, key, "end");
    assertThat(later.until("end")).containsExactly("closed", "end");
  }

  @Test
  void aKeyInCcOrBccMatchesOnce() {
    TestSession session = subscriber();
    List<Header> both = List.of(header(RoutingKeys.CC, key), header(RoutingKeys.BCC, key));

    for (Header copy : both) {
      var message = new Message(EXCHANGE, "other", null, bytes(copy.name()), List.of(copy));
      assertThat(client.api.publishMandatory(message, List.of(key)).join()).isTrue();
    }
    client.publish(EXCHANGE, key, "end", both.toArray(Header[]::new));
    client.publish(EXCHANGE, key, "last");

    assertThat(session.until("last"))
        .containsExactly(RoutingKeys.CC, RoutingKeys.BCC, "end", "last");
  }

  @Test
  void aTimeToLiveOfZeroReachesOnlyASubscriberThatHasCapacity() {
    Header immediate = header(MessageHeaders.EXPIRATION, "0");
    TestSession roomy = subscriber();
    TestSession full = session(1, Duration.ZERO).subscribe(key, 1);
    session(20, Duration.ofHours(1)).subscribe(key, 1).close();
    publish(EXCHANGE, "first", immediate);
    full.until("first");

    publish(EXCHANGE, "second", immediate);
    client.publish(EXCHANGE, key, "end");

    assertThat(roomy.until("end")).containsExactly("first", "second", "end");
    assertThat(full.acknowledging().until("end")).containsExactly("first", "end");
    assertThat(session(20, Duration.ofHours(1)).until("end")).containsExactly("end");
  }

  @Test
  void theAlternateExchangeGetsOnlyWhatNoSubscriberMatches() throws Exception {
    String rest = key + "-rest";
    client.fanout(rest, rest);
    TestSession session = subscriber();
    client.fanout(key + "-plain");
    client.delayedExchange(key + "-delayed");
    client.fanout(key + "-dying");
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      admin
          .queues()
          .create(
              key,
              dev.funes.client.QueueSettings.DEFAULTS
                  .withLengthMax(0)
                  .withDeadLetters(DeadLetterPolicy.toExchange(EXCHANGE, null)));
      client.bind(key + "-dying", key, "");
      for (String source : List.of(key + "-plain", key + "-delayed")) {
        client.api.bind(new BindingSpec(source, EXCHANGE, true, "", Map.of(), Set.of())).join();
      }
      admin.policies().set(Policy.of(key, "^amq.topic$", Map.of("alternate-exchange", rest)));
      try {
        var alternate = client.consume(rest);
        for (String exchange :
            List.of(EXCHANGE, key + "-plain", key + "-delayed", key + "-dying")) {
          List<Header> headers =
              exchange.endsWith("delayed") ? List.of(header("x-delay", "1")) : List.of();
          Futures.all(
                  Stream.of(key, "first", key, "second")
                      .map(to -> new Message(exchange, to, null, bytes(exchange), headers))
                      .map(message -> client.api.publish(message, List.of()))
                      .toList())
              .join();

          assertThat(alternate.next().routingKey()).as(exchange).isEqualTo("first");
          assertThat(alternate.next().routingKey()).as(exchange).isEqualTo("second");
          session.until(exchange);
        }
        produce("exchange.amq.topic", "produced");
        produce("exchange.amq.topic", "unmatched", header(MessageHeaders.ROUTING_KEY, "third"));
        assertThat(text(alternate.next())).isEqualTo("unmatched");
        assertThat(session.until("produced")).hasSize(9);
      } finally {
        admin.policies().delete("/", key, false);
      }
    }
  }

  private void scheduleHoursAgo(String value, long dueMillis) {
    Header due = header(DELIVER_AT, "" + dueMillis);
    try (MessageDispatcher past = client.dispatcherOfThePast(Duration.ofHours(7))) {
      RouteTargets targets = new RouteTargets("");
      targets.setSessionTopic("exchange.amq.topic");
      past.forwardRecord(new Message(EXCHANGE, key, null, bytes(value), List.of(due)), targets)
          .join();
    }
  }

  private long endOffset() {
    var query = List.of(OffsetQuery.latest("exchange.amq.topic", 0));
    return client.broker.log().listOffsets(client.context, query).join().getFirst().offset();
  }

  private TestSession subscriber() {
    return session(20, Duration.ZERO).subscribe(key, 1);
  }

  private TestSession session(int inFlightMax, Duration expiry) {
    String name = expiry.isZero() ? key + "-" + sessions.size() : key;
    var spec =
        new SessionSpec(
            name, SessionSpec.Dialect.MQTT, expiry.isZero(), expiry, inFlightMax, Optional.empty());
    sessions.add(new TestSession(CLUSTER, 1, Principal.ANONYMOUS, spec));
    return sessions.getLast();
  }

  /** Starts the times of the message, as a listener does. */
  private void publish(String exchange, String value, Header header) {
    var message = new Message(exchange, key, null, bytes(value), List.of(header));
    client
        .api
        .publish(MessageTimes.start(message, true, System.currentTimeMillis()), List.of())
        .join();
  }

  private void produce(String topic, String value, Header... headers) {
    var record =
        new ProducerRecord(
            topic, 0, bytes(key), bytes(value), List.of(headers), ProducerRecord.NOW);
    try (Producer producer =
        Producer.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      producer.send(record).join();
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
