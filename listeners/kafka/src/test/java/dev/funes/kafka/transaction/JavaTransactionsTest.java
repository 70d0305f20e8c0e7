package dev.funes.kafka.transaction;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.transaction.TransactionFixture.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.kafka.TestBroker;
import dev.funes.kafka.log.LogFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidRegularExpression;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions with the Java client, which uses the protocol of KIP-890. */
@Tag("portable")
@Tag("cluster")
final class JavaTransactionsTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final LogFixture log = new LogFixture(BROKER);
  private final TransactionFixture fixture = new TransactionFixture(log);
  private final String topic = log.topic(2);
  private final TopicPartition first = new TopicPartition(topic, 0);
  private final String id = "id-" + UUID.randomUUID();
  private final Admin admin = Admin.create(log.withServers(Map.of()));

  @AfterEach
  void close() {
    admin.close();
  }

  @Test
  void onlyCommittedTransactionsAreVisible() throws Exception {
    try (var producer = fixture.producer(id);
        var consumer = log.consumer(topic, 2, READ_COMMITTED)) {
      write(producer, "aborted");
      producer.abortTransaction();
      write(producer, "committed");

      assertThat(consumer.endOffsets(List.of(first))).containsEntry(first, 2L);
      if (TestBroker
          .isFunes()) { // Kafka returns the aborted record, which the consumer then skips.
        assertThat(consumer.offsetsForTimes(Map.of(first, 0L)).get(first)).isNull();
      }
      assertThat(consumer.poll(Duration.ofMillis(100))).isEmpty();

      producer.commitTransaction();
      producer.beginTransaction();
      producer.commitTransaction();
    }
    assertThat(fixture.committed(topic, 2)).containsExactly("committed", "committed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void offsetsAreCommittedWithTheirTransactionAndOnlyForAMember(String protocol) throws Exception {
    try (var producer = fixture.producer(id)) {
      ConsumerGroupMetadata member;
      try (KafkaConsumer<String, String> consumer =
          log.consumer(
              topic,
              0,
              Map.of("group.id", id, "group.protocol", protocol, "enable.auto.commit", false))) {
        consumer.subscribe(List.of(topic));
        eventually()
            .until(() ->
                consumer.poll(Duration.ofMillis(50)).isEmpty()
                    && consumer.assignment().size() == 2);
        // Otherwise committed() may reuse an offset request that the last poll left unfinished.
        assertThat(consumer.position(first)).isZero();
        member = consumer.groupMetadata();

        stage(producer, 5, member);
        producer.commitTransaction();
        stage(producer, 9, member);
        producer.abortTransaction();

        assertThat(consumer.committed(consumer.assignment()).get(first).offset()).isEqualTo(5);
      }
      assertThatThrownBy(() -> stage(producer, 11, member))
          .isInstanceOf(CommitFailedException.class);
      producer.abortTransaction();
    }
    assertThat(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata().get())
        .containsExactly(Map.entry(first, new OffsetAndMetadata(5)));
  }

  @Test
  void aNewInstanceFencesTheOldOneAndAbortsItsTransaction() throws Exception {
    try (var old = fixture.producer(id)) {
      write(old, "old");
      try (var successor = fixture.producer(id)) {
        write(successor, "new");
        assertThatThrownBy(old::commitTransaction).isInstanceOf(ProducerFencedException.class);
        successor.commitTransaction();
      }
    }
    assertThat(fixture.committed(topic, 2)).containsExactly("new", "new");
  }

  @Test
  void aTransactionTimesOut() throws Exception {
    try (var producer = fixture.producer(id, Map.of("transaction.timeout.ms", 1))) {
      producer.beginTransaction();
      // The timeout may come before or after the record.
      var _ = producer.send(new ProducerRecord<>(topic, 0, null, "expired"));
      producer.flush();
      eventually().until(() -> state() == TransactionState.COMPLETE_ABORT);

      assertThatThrownBy(producer::commitTransaction)
          .satisfiesAnyOf(
              e -> assertThat(e).isInstanceOf(ProducerFencedException.class),
              e -> assertThat(e).isInstanceOf(InvalidTxnStateException.class),
              e -> assertThat(e).isInstanceOf(InvalidProducerEpochException.class));
    }
    assertThat(fixture.committed(topic, 2)).isEmpty();
  }

  @Test
  void aProducerContinuesAfterAnOperatorHasAbortedItsTransaction() throws Exception {
    try (var producer = fixture.producer(id);
        var operator = log.admin()) {
      write(producer, "aborted");
      operator.transactions().abort(id);

      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, "late")).get())
          .hasCauseInstanceOf(InvalidProducerEpochException.class);
      producer.abortTransaction();
      write(producer, "next");
      producer.commitTransaction();
    }
    assertThat(fixture.committed(topic, 2)).containsExactly("next", "next");
  }

  @Test
  void adminListsDescribesAndTerminatesATransaction() throws Exception {
    try (var producer = fixture.producer(id)) {
      assertThat(state()).isEqualTo(TransactionState.EMPTY);
      write(producer, "terminated");

      var open = admin.describeTransactions(List.of(id)).description(id).get();
      assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
      assertThat(open.topicPartitions()).containsOnly(first, new TopicPartition(topic, 1));
      assertThat(open.transactionTimeoutMs()).isEqualTo(60_000);
      assertThat(
              admin
                  .describeProducers(List.of(first))
                  .partitionResult(first)
                  .get()
                  .activeProducers())
          .singleElement()
          .satisfies(each -> {
            assertThat(each.producerId()).isEqualTo(open.producerId());
            assertThat(each.currentTransactionStartOffset()).hasValue(0);
          });
      assertThat(listed(options().filterStates(List.of(TransactionState.ONGOING)))).contains(id);
      assertThat(listed(options().filterProducerIds(List.of(open.producerId())))).containsOnly(id);
      assertThat(listed(options().filterOnTransactionalIdPattern(".*" + id.substring(3))))
          .containsOnly(id);
      assertThat(listed(options().filterStates(List.of(TransactionState.EMPTY))))
          .doesNotContain(id);
      assertThat(listed(options().filterOnDuration(3_600_000))).doesNotContain(id);
      assertThat(listed(options().filterOnTransactionalIdPattern("id"))).isEmpty();

      admin.forceTerminateTransaction(id).result().get();

      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    assertThat(fixture.committed(topic, 2)).isEmpty();
    assertThatThrownBy(() -> admin.describeTransactions(List.of("unknown")).all().get())
        .hasCauseInstanceOf(TransactionalIdNotFoundException.class);
    assertThatThrownBy(() -> listed(options().filterOnTransactionalIdPattern("(")))
        .hasCauseInstanceOf(InvalidRegularExpression.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aMemberCommitsAnOffsetOfATopicThatNoMemberReads(String protocol) throws Exception {
    String subscribed = log.topic(1);
    try (var member = BROKER.consumer(Map.of("group.id", id, "group.protocol", protocol));
        var producer = fixture.producer(id)) {
      member.subscribe(List.of(subscribed));
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInSameThread()
          .until(
              () -> member.poll(Duration.ofMillis(50)).isEmpty() && !member.assignment().isEmpty());

      stage(producer, 7, member.groupMetadata());
      producer.commitTransaction();

      assertThat(member.committed(Set.of(first)).get(first).offset()).isEqualTo(7);
    }
  }

  @Test
  void aCompactedTopicRejectsARecordWithoutAKey() throws Exception {
    var compacted = new NewTopic(id, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
    admin.createTopics(List.of(compacted)).all().get();
    try (var producer = log.producer(Map.of())) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(id, "no key")).get())
          .cause()
          .isInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("key");
      assertThat(producer.send(new ProducerRecord<>(id, "key", null)).get().offset()).isZero();
    }
  }

  /** Begins a transaction, and writes the value to both partitions. */
  private void write(KafkaProducer<String, String> producer, String value) throws Exception {
    producer.beginTransaction();
    for (int partition = 0; partition < 2; partition++) {
      producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
    }
  }

  private void stage(
      KafkaProducer<String, String> producer, long offset, ConsumerGroupMetadata member) {
    producer.beginTransaction();
    producer.sendOffsetsToTransaction(Map.of(first, new OffsetAndMetadata(offset)), member);
  }

  private TransactionState state() throws Exception {
    return admin.describeTransactions(List.of(id)).description(id).get().state();
  }

  private static ListTransactionsOptions options() {
    return new ListTransactionsOptions();
  }

  private List<String> listed(ListTransactionsOptions options) throws Exception {
    return admin.listTransactions(options).all().get().stream()
        .map(TransactionListing::transactionalId)
        .toList();
  }
}
