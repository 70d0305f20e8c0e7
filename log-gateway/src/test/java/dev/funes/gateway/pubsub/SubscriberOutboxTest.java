package dev.funes.gateway.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.gateway.SessionSpec.Dialect;
import dev.funes.gateway.TopicDelivery;
import dev.funes.gateway.TopicSubscription;
import dev.funes.memory.SharedHeap;
import dev.funes.proto.v1.StoredProgress;
import dev.funes.proto.v1.StoredSubscriptions;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.MessageHeaders;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubscriberOutboxTest {
  private final SubscriberMeters meters =
      new SubscriberMeters(new SimpleMeterRegistry(), new AtomicLong());
  private final AtomicLong memory = new AtomicLong();
  private final SharedHeap.Use words = SharedHeap.unshared(SessionSubscriptions.NODE_WORDS_MAX);
  private final List<TopicRecord> log = new ArrayList<>();
  private SubscriberOutbox outbox = outbox(Dialect.MQTT, 10);

  @Test
  void overlappingSubscriptionsGiveOneDeliveryWithTheHighestQos() {
    outbox.subscribe(subscription("a.+", 2, false, 5), 0);
    outbox.subscribe(subscription("a.+", 0, false, 1), 9);
    outbox.subscribe(subscription("a.#", 1, false, 2), 0);
    append("a.b", MessageHeaders.QOS, "2");
    append("a.b", MessageHeaders.QOS, "0");

    List<TopicDelivery> sent = drain();

    assertThat(sent).extracting(TopicDelivery::qos).containsExactly(1, 0);
    assertThat(sent.getFirst().identifiers()).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void eachDialectHasItsOwnWildcards() {
    Stream.of("a", "$SYS.a", "a.*", "a.b", "a.+", "$x.y", ".").forEach(this::append);
    assertThat(keys(Dialect.MQTT, "#")).containsExactly("a", "a.*", "a.b", "a.+", ".");
    assertThat(keys(Dialect.MQTT, "+.+")).containsExactly("a.*", "a.b", "a.+", ".");
    assertThat(keys(Dialect.MQTT, "$SYS.#")).containsExactly("$SYS.a");
    assertThat(keys(Dialect.MQTT, "a.*")).containsExactly("a.*");
    assertThat(keys(Dialect.AMQP, "a.+")).containsExactly("a.+");
    assertThat(keys(Dialect.AMQP, "*.a")).containsExactly("$SYS.a");
  }

  @Test
  void earlierAndExpiredAndOwnMessagesAreSkipped() {
    append("a");
    outbox.subscribe(subscription("a", 1, true, 0), 1);
    append("a", MessageHeaders.EXPIRES_AT, "999");
    append("a", TopicRecord.PUBLISHER_HEADER, "self");
    append("a", TopicRecord.PUBLISHER_HEADER, "other");

    assertThat(drain()).extracting(TopicDelivery::offset).containsExactly(3L);
    assertThat(meters.expired.count()).isOne();
  }

  @Test
  void aDeliveryIsRepeatedAfterUnsubscribingButNotAfterRetentionRemovedIt() {
    outbox.subscribe(subscription("a", 1, false, 0), 0);
    append("a");
    append("a");
    int id = drain().getLast().id();
    outbox.unsubscribe("a");
    resume(outbox.subscriptions.entries(), outbox.progress().build());

    outbox.backlog.catchUp(new FeedPage(0, 1, List.of()), List.of(), 2);

    assertThat(drain()).extracting(TopicDelivery::id).containsExactly(id);
    assertThat(outbox.inFlight.all()).hasSize(1);
    assertThat(meters.removed.count()).isOne();
  }

  @Test
  void theIdOfAQos2MessageThatCannotBeRepeatedIsReleased() {
    outbox.subscribe(retained("a", 2), 1);
    TopicRecord kept = append("a", MessageHeaders.QOS, "2");
    outbox.retainedRead(outbox.dueScan(), new RetainedMessages.Found(List.of(kept), null));
    append("a", MessageHeaders.QOS, "2");
    List<Integer> ids = drain().stream().map(TopicDelivery::id).toList();
    resume(outbox.subscriptions.entries(), outbox.progress().build());

    outbox.retainedReread(
        outbox.inFlight.nextRetainedResend(), new RetainedMessages.Found(List.of(), null));
    outbox.backlog.catchUp(new FeedPage(0, 2, List.of()), List.of(), 2);

    assertThat(drain()).isEmpty();
    assertThat(outbox.takeReleases()).hasSize(2).isEqualTo(ids);
    assertThat(outbox.inFlight.receivedIds()).isEqualTo(ids);
  }

  @Test
  void aPageOfRetainedMessagesIsCountedAndCanBeDropped() {
    outbox = outbox(Dialect.MQTT, 1);
    outbox.subscribe(retained("#", 1), 2);
    var page = new RetainedMessages.Found(List.of(append("a"), append("c")), null);
    outbox.retainedRead(outbox.dueScan(), page);
    assertThat(outbox.take(1_000)).hasSize(1);
    assertThat(memory).hasValue(log.getLast().bytes());

    outbox.dropRetained();

    assertThat(memory).hasValue(0);
    assertThat(outbox.dueScan().getFrom())
        .isEqualTo(RowTableClient.after(RetainedMessages.key("a")));
  }

  @Test
  void theLevelsOfPatternsAreLimitedForASessionAndForTheNode() {
    List<TopicSubscription> deep =
        IntStream.range(0, 301).mapToObj(i -> retained(i + ".a".repeat(99), 0)).toList();
    assertThatThrownBy(() -> outbox.subscriptions.validate(deep))
        .hasMessageContaining("levels of a session");
    outbox.subscribe(deep.getFirst(), 0);
    outbox.subscribe(deep.getFirst(), 0);
    assertThat(words.used()).isEqualTo(100);

    words.add(1L << 40);
    outbox.subscriptions.validate(deep.subList(0, 1));
    assertThatThrownBy(() -> outbox.subscriptions.validate(deep.subList(1, 2)))
        .hasMessageContaining("on this node");

    outbox.subscriptions.close();
    outbox.subscribe(deep.getLast(), 0);
    assertThat(words.used()).isEqualTo(1L << 40);
  }

  @Test
  void everyMessageArrivesWhateverTheOrderOfAcksOverflowsAndCrashes() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    outbox.subscribe(subscription("a", 1, false, 0), 0);
    StoredProgress saved = outbox.progress().build();
    Map<Integer, Long> unacknowledged = new HashMap<>();
    Set<Long> acknowledged = new HashSet<>();
    for (int step = 0; step < 5_000; step++) {
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> {
          TopicRecord record = append(random.nextBoolean() ? "a" : "b");
          outbox.backlog.offer(matching(List.of(record)));
        }
        case 3 -> memory.addAndGet(memory.get() >= 1 << 30 ? -1 << 30 : 1 << 30);
        case 4 -> {
          outbox.backlog.advance(log.size());
          saved = outbox.progress().build();
        }
        case 5 -> {
          resume(outbox.subscriptions.entries(), saved);
          unacknowledged.clear();
        }
        case 6 -> readPage(1 + random.nextInt(20));
        case 7, 8 -> {
          for (TopicDelivery each : outbox.take(1_000)) {
            assertThat(unacknowledged.put(each.id(), each.offset())).as("seed %d", seed).isNull();
          }
          assertThat(unacknowledged).as("seed %d", seed).hasSizeLessThanOrEqualTo(10);
        }
        default -> {
          for (int id : List.copyOf(unacknowledged.keySet())) {
            if (random.nextInt(8) == 0) {
              unacknowledged.remove(id);
              outbox.inFlight.resend(id);
              outbox.backlog.rewind(outbox.inFlight.firstResendOffset());
            } else if (random.nextBoolean()) {
              acknowledged.add(unacknowledged.remove(id));
              outbox.inFlight.remove(id);
            }
          }
        }
      }
    }
    resume(outbox.subscriptions.entries(), saved);
    for (List<TopicDelivery> sent = drain(); !sent.isEmpty(); sent = drain()) {
      for (TopicDelivery each : sent) {
        acknowledged.add(each.offset());
        outbox.inFlight.remove(each.id());
      }
    }

    assertThat(acknowledged)
        .as("seed %d", seed)
        .isEqualTo(matching(log).stream().map(TopicRecord::offset).collect(Collectors.toSet()));
    outbox.backlog.rewind(Long.MAX_VALUE);
    assertThat(memory.get() % (1 << 30)).isZero();
  }

  private List<String> keys(Dialect dialect, String pattern) {
    outbox = outbox(dialect, 10);
    outbox.subscribe(subscription(pattern, 0, false, 0), 0);
    return drain().stream().map(each -> each.message().routingKey()).toList();
  }

  private void resume(List<StoredSubscriptions.Entry> entries, StoredProgress progress) {
    outbox.backlog.rewind(Long.MAX_VALUE);
    outbox = outbox(Dialect.MQTT, 10);
    outbox.restore(entries, progress, true);
  }

  private List<TopicDelivery> drain() {
    List<TopicDelivery> sent = new ArrayList<>();
    do {
      readPage(20);
      sent.addAll(outbox.take(1_000));
    } while (outbox.inFlight.hasRoom() && !outbox.backlog.follows());
    return sent;
  }

  private void readPage(int length) {
    int from = (int) outbox.backlog.unread();
    int next = Math.min(log.size(), from + length);
    FeedPage page = new FeedPage(from, next, log.subList(from, next));
    outbox.backlog.catchUp(page, outbox.withResends(page, matching(page.records())), log.size());
  }

  /** Stands for the feed's trie, which may pass on more than the subscriptions want. */
  private List<TopicRecord> matching(List<TopicRecord> records) {
    return records.stream()
        .filter(each -> outbox.subscriptions.size() > 0 && !each.message().routingKey().equals("b"))
        .toList();
  }

  private TopicRecord append(String key, String... header) {
    List<Header> headers =
        header.length == 0 ? List.of() : List.of(new Header(header[0], header[1].getBytes(UTF_8)));
    log.add(
        TopicRecord.of(new LogRecord(log.size(), 0, key.getBytes(UTF_8), new byte[1], headers)));
    return log.getLast();
  }

  private SubscriberOutbox outbox(Dialect dialect, int inFlightMax) {
    return new SubscriberOutbox(
        new SessionSubscriptions(dialect, "self", words),
        new InFlight(inFlightMax),
        new SubscriberBacklog(memory),
        meters);
  }

  private static TopicSubscription retained(String pattern, int qos) {
    return new TopicSubscription(pattern, qos, false, false, TopicSubscription.Retained.ALWAYS, 0);
  }

  private static TopicSubscription subscription(
      String pattern, int qos, boolean noLocal, int identifier) {
    return new TopicSubscription(
        pattern, qos, noLocal, false, TopicSubscription.Retained.NEVER, identifier);
  }
}
