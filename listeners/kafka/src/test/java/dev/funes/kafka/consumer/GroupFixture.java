package dev.funes.kafka.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.kafka.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A group and a topic of the same name, with Java consumers that the test's thread polls. */
final class GroupFixture implements AutoCloseable {
  static final int PARTITIONS = 4;
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  final String name;
  private final TestBroker broker;
  private final List<Member> members = new ArrayList<>();

  /** A consumer, and what has happened to it. */
  final class Member implements ConsumerRebalanceListener {
    final KafkaConsumer<String, String> consumer;

    /** Each record as {@code partition@offset}. */
    final List<String> read = new ArrayList<>();

    final List<TopicPartition> revoked = new ArrayList<>();
    final List<TopicPartition> lost = new ArrayList<>();
    final Set<TopicPartition> owned = new HashSet<>();
    boolean polls = true;

    private Member(Map<String, Object> config) {
      consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    void poll() {
      consumer
          .poll(Duration.ofMillis(20))
          .forEach(record -> read.add(record.partition() + "@" + record.offset()));
    }

    void close() {
      consumer.close();
      members.remove(this);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      members.forEach(each -> assertThat(each.owned).noneMatch(partitions::contains));
      owned.addAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      revoked.addAll(partitions);
      owned.removeAll(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      lost.addAll(partitions);
      owned.removeAll(partitions);
    }
  }

  GroupFixture(TestBroker broker, String name) {
    this.broker = broker;
    this.name = name;
    broker.topic(name, PARTITIONS, Map.of());
  }

  Admin admin() {
    return broker.funes();
  }

  /**
   * A consumer without a subscription. It commits automatically only in rebalances and on close.
   */
  Member consumer(Map<String, Object> settings) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", broker.address());
    config.put("group.id", name);
    config.put("group.protocol", "consumer");
    config.put("auto.offset.reset", "earliest");
    config.put("auto.commit.interval.ms", 3_600_000);
    config.put("fetch.max.wait.ms", 50);
    config.putAll(settings);
    Member member = new Member(config);
    members.add(member);
    return member;
  }

  Member join(Map<String, Object> settings) {
    Member member = consumer(settings);
    member.consumer.subscribe(List.of(name), member);
    return member;
  }

  Member join() {
    return join(Map.of());
  }

  /** The settings of a member that uses the classic protocol. */
  static Map<String, Object> classic(Class<?> assignor) {
    return Map.of(
        "group.protocol",
        "classic",
        "partition.assignment.strategy",
        assignor.getName(),
        "heartbeat.interval.ms",
        100);
  }

  /** Appends this many records to each partition. */
  void produce(int count) {
    Map<String, Object> config = Map.of("bootstrap.servers", broker.address());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      var sent =
          IntStream.range(0, count * PARTITIONS)
              .mapToObj(i -> producer.send(new ProducerRecord<>(name, i % PARTITIONS, null, "v")))
              .toList();
      assertThat(sent).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
    }
  }

  void pollUntil(Callable<Boolean> condition) {
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          members.stream().filter(member -> member.polls).forEach(Member::poll);
          return condition.call();
        });
  }

  /** Polls until the members share all partitions in a stable group of this type. */
  void pollUntilStable(GroupType type) {
    pollUntil(() -> {
      if (members.stream().anyMatch(member -> member.owned.isEmpty())
          || members.stream().mapToInt(member -> member.owned.size()).sum() < PARTITIONS) {
        return false;
      }
      ConsumerGroupDescription described = describe();
      return described.type() == type
          && described.groupState() == GroupState.STABLE
          && described.members().stream().noneMatch(this::isRejoining);
    });
  }

  private boolean isRejoining(MemberDescription described) {
    return !described.upgraded().orElse(true)
        && members.stream()
            .map(member -> member.consumer.groupMetadata())
            .anyMatch(own ->
                own.memberId().equals(described.consumerId())
                    && own.generationId() != described.memberEpoch().orElseThrow());
  }

  /** The client asks for each type in turn, so it misses a group that migrates in between. */
  ConsumerGroupDescription describe() {
    return await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(e -> e.getCause() instanceof GroupIdNotFoundException)
        .until(
            () -> broker.admin().describeConsumerGroups(List.of(name)).all().get().get(name),
            _ -> true);
  }

  /** Runs an operation that needs the members to poll. */
  void pollDuring(Runnable operation) {
    var done = CompletableFuture.runAsync(operation, task -> Thread.ofPlatform().start(task));
    pollUntil(done::isDone);
    done.join();
  }

  List<Long> committed() {
    var offsets = broker.admin().listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata();
    return offsets.toCompletionStage().toCompletableFuture().join().entrySet().stream()
        .sorted(Comparator.comparingInt(each -> each.getKey().partition()))
        .map(each -> each.getValue().offset())
        .toList();
  }

  /** The records of every partition in a range of offsets, as in {@link Member#read}. */
  static List<String> records(int from, int to) {
    return IntStream.range(from * PARTITIONS, to * PARTITIONS)
        .mapToObj(i -> i % PARTITIONS + "@" + i / PARTITIONS)
        .toList();
  }

  @Override
  public void close() {
    members.forEach(member -> member.consumer.close(CloseOptions.timeout(Duration.ofSeconds(5))));
  }
}
