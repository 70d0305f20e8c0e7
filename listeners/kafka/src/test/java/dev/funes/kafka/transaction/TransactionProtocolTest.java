package dev.funes.kafka.transaction;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.transaction.RawProducer.retried;
import static org.apache.kafka.common.protocol.Errors.CONCURRENT_TRANSACTIONS;
import static org.apache.kafka.common.protocol.Errors.INVALID_PRODUCER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.INVALID_TXN_STATE;
import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.PRODUCER_FENCED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import dev.funes.kafka.log.LogFixture;
import dev.funes.kafka.log.Messages;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both transaction protocols, with requests that a correct client sends only by accident. */
@Tag("portable")
@Tag("cluster")
final class TransactionProtocolTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private final LogFixture log = new LogFixture(BROKER);
  private final TransactionFixture fixture = new TransactionFixture(log);
  private final String topic = log.topic(1);
  private final String id = "id-" + UUID.randomUUID();
  private final KafkaSocket socket = log.socket(1);
  private RawProducer producer;

  @BeforeEach
  void initialize() {
    RawProducer.introduce(socket);
    producer = RawProducer.init(socket, id);
  }

  @AfterEach
  void close() throws IOException {
    socket.close();
  }

  @Test
  void announcesTheNewerProtocol() {
    var versions = RawProducer.introduce(socket);

    assertThat(versions.finalizedFeaturesEpoch()).isNotNegative();
    assertThat(versions.finalizedFeatures().find("share.version").maxVersionLevel())
        .isEqualTo((short) 2);
    assertThat(versions.finalizedFeatures().find("transaction.version").maxVersionLevel())
        .isEqualTo((short) 2);
    TestBroker.onlyFunes("Kafka announces the metadata version of its own release");
    assertThat(versions.finalizedFeatures().find("metadata.version").maxVersionLevel())
        .isEqualTo((short) 25);
  }

  @Test
  void everyVersionOfTheOlderProtocolCommitsAndAbortsRecordsAndOffsets() {
    for (int version = 0; version <= 4; version++) {
      boolean commit = version % 2 == 1;
      assertThat(producer.addPartitions(socket, Math.min(version, 3), topic, 0))
          .containsExactly(NONE);
      assertThat(producer.produce(socket, 3 + 2 * version, topic, version, "v" + version))
          .isEqualTo(NONE);
      assertThat(producer.addGroup(socket, version, id)).isEqualTo(NONE);
      assertThat(producer.stage(socket, version, id, topic, version)).isEqualTo(NONE);

      assertThat(producer.end(socket, version, commit)).isEqualTo(NONE);
      assertThat(end(commit)).as("repeated").isEqualTo(NONE);
      assertThat(end(!commit)).as("the opposite").isEqualTo(INVALID_TXN_STATE);
    }

    assertThat(fixture.committed(topic, 1)).containsExactly("v1", "v3");
    eventually().until(() -> offset(true).committedOffset() == 3);
  }

  @Test
  void theOlderProtocolWritesOnlyToWhatWasAdded() {
    assertThat(end(true)).isEqualTo(INVALID_TXN_STATE);
    assertThat(producer.addPartitions(socket, 3, topic, 0, 7))
        .containsExactlyInAnyOrder(
            Errors.OPERATION_NOT_ATTEMPTED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(producer.produce(socket, 10, topic, 0, "early")).isEqualTo(INVALID_TXN_STATE);
    assertThat(producer.stage(socket, 3, id, topic, 1)).isEqualTo(INVALID_TXN_STATE);

    write(0, "inside");
    assertThat(end(true)).isEqualTo(NONE);
    TestBroker.onlyFunes("Kafka accepts the record until it has written the marker");
    assertThat(producer.produce(socket, 10, topic, 1, "late")).isEqualTo(INVALID_TXN_STATE);

    assertThat(fixture.committed(topic, 1)).containsExactly("inside");
    assertThat(offset(true).committedOffset()).isEqualTo(-1);
  }

  @Test
  void aFencedProducerGetsTheCodeThatItsVersionKnows() {
    write(0, "zombie");
    RawProducer.init(socket, id);

    for (int version : List.of(1, 2)) {
      Errors fenced = version < 2 ? INVALID_PRODUCER_EPOCH : PRODUCER_FENCED;
      assertThat(producer.addPartitions(socket, version, topic, 0)).containsExactly(fenced);
      assertThat(producer.addGroup(socket, version, id)).isEqualTo(fenced);
      assertThat(producer.end(socket, version, true)).isEqualTo(fenced);
      var resume =
          RawProducer.initRequest(id)
              .setProducerId(producer.producerId())
              .setProducerEpoch(producer.epoch());
      assertThat(init(resume, version + 2)).isEqualTo(fenced);
    }
    assertThat(producer.end(socket, 5, true)).isEqualTo(PRODUCER_FENCED);
    assertThat(producer.produce(socket, 12, topic, 1, "zombie")).isEqualTo(INVALID_PRODUCER_EPOCH);
    assertThat(producer.stage(socket, 5, id, topic, 1)).isEqualTo(INVALID_PRODUCER_EPOCH);
    assertThat(fixture.committed(topic, 1)).isEmpty();
  }

  @Test
  void rejectsInvalidIdsAndTimeouts() {
    for (int millis : List.of(-1, 0, 3_600_001)) {
      assertThat(init(RawProducer.initRequest(id).setTransactionTimeoutMs(millis), 4))
          .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
    }
    TestBroker.onlyFunes("Kafka accepts more ids");
    for (String invalid : List.of("", "a\nb", "x".repeat(1_025))) {
      assertThat(init(RawProducer.initRequest(invalid), 4)).isEqualTo(Errors.INVALID_REQUEST);
    }
    for (RawProducer unknown :
        List.of(
            new RawProducer("unknown", producer.producerId(), producer.epoch()),
            new RawProducer(id, producer.producerId() + 1, producer.epoch()))) {
      assertThat(unknown.addGroup(socket, 3, id)).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
      assertThat(unknown.produce(socket, 12, topic, 0, "v"))
          .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }
    write(0, "unaffected");
  }

  @Test
  void aCommittedFetchStopsAtAnOpenTransactionAndListsAbortedOnes() {
    write(0, "aborted");
    assertThat(end(false)).isEqualTo(NONE);
    write(1, "open");

    PartitionData committed = fetch(1);
    assertThat(committed.lastStableOffset()).isEqualTo(2);
    assertThat(committed.highWatermark()).isEqualTo(3);
    assertThat(Messages.valuesOf(committed)).contains("aborted").doesNotContain("open");
    assertThat(committed.abortedTransactions())
        .extracting(AbortedTransaction::producerId, AbortedTransaction::firstOffset)
        .containsExactly(tuple(producer.producerId(), 0L));
    assertThat(
            Messages.valuesOf(
                Messages.fetch(socket, Messages.fetchRequest(topic, 1 << 20, 2)).getFirst()))
        .containsExactly("open");
    TestBroker.onlyFunes(
        "Kafka ends a response with its segment, and closes the connection for an unknown level");
    assertThat(Messages.valuesOf(fetch(0))).contains("aborted", "open");
    assertThat(fetch(2).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
  }

  @Test
  void aStableOffsetFetchFailsWhileAnOffsetIsStaged() {
    assertThat(producer.stage(socket, 5, id, topic, 7)).isEqualTo(NONE);

    assertThat(offset(true).errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
    assertThat(offset(false).errorCode()).isZero();
    assertThat(offset(false).committedOffset()).isEqualTo(-1);
    if (TestBroker.isFunes()) { // Kafka leaves out a partition that has only a staged offset.
      var all = new OffsetFetchRequestData().setGroupId(id).setTopics(null).setRequireStable(true);
      assertThat(offset(all).errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
    }

    producer.endRaisingEpoch(socket, true);
    eventually().until(() -> offset(true).committedOffset() == 7);
  }

  /** The producer gives up on a connection, and its EndTxn arrives during its next transaction. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDelayedEndTxnDoesNotEndTheNextTransaction(boolean commit) throws IOException {
    TestBroker.onlyFunes("Kafka ends the next transaction (KAFKA-17754)");
    try (KafkaSocket added = log.socket(1);
        KafkaSocket reconnected = log.socket(1)) {
      RawProducer.introduce(added);
      RawProducer.introduce(reconnected);
      assertThat(producer.addPartitions(added, 3, topic, 0)).containsExactly(NONE);
      assertThat(producer.produce(added, 8, topic, 0, "first")).isEqualTo(NONE);
      var delayed =
          List.of(added, reconnected).stream()
              .map(each -> each.delay(producer.endRequest(commit), 3))
              .toList();
      assertThat(end(commit)).isEqualTo(NONE);
      write(1, "second");

      delayed.forEach(Runnable::run);

      for (KafkaSocket abandoned : List.of(added, reconnected)) {
        assertThat(abandoned.receive(new EndTxnResponseData(), 3).errorCode())
            .isEqualTo(CONCURRENT_TRANSACTIONS.code());
      }
    }
    assertThat(producer.end(socket, 3, !commit)).isEqualTo(NONE);
    assertThat(fixture.committed(topic, 1)).containsExactly(commit ? "first" : "second");
  }

  @Test
  void aProducerEndsItsTransactionFromANewConnection() throws IOException {
    try (KafkaSocket named = log.socket(1);
        KafkaSocket likeKafkajs = log.socket(1)) {
      RawProducer.introduce(named);
      write(0, "repeated");
      if (TestBroker.isFunes()) {
        assertThat(producer.end(named, 3, true)).isEqualTo(CONCURRENT_TRANSACTIONS);
      }
      assertThat(producer.end(named, 3, true)).isEqualTo(NONE);

      write(1, "at once");
      assertThat(producer.end(likeKafkajs, 1, true)).isEqualTo(NONE);
    }
    assertThat(fixture.committed(topic, 1)).containsExactly("repeated", "at once");
  }

  @Test
  void theNewerProtocolKeepsDelayedRequestsOutOfTheNextTransaction() {
    assertThat(producer.produce(socket, 12, topic, 0, "first")).isEqualTo(NONE);
    RawProducer next = producer.endRaisingEpoch(socket, true);
    assertThat(producer.endRaisingEpoch(socket, true)).as("repeated").isEqualTo(next);
    assertThat(next.produce(socket, 12, topic, 0, "second")).isEqualTo(NONE);

    assertThat(producer.produce(socket, 12, topic, 1, "late")).isEqualTo(INVALID_PRODUCER_EPOCH);
    producer.end(socket, 5, true);

    RawProducer idle = next.endRaisingEpoch(socket, false);
    assertThat(retried(() -> idle.end(socket, 5, true))).isEqualTo(INVALID_TXN_STATE);
    assertThat(idle.endRaisingEpoch(socket, false).epoch()).isGreaterThan(idle.epoch());
    assertThat(fixture.committed(topic, 1)).containsExactly("first");
  }

  private void write(int sequence, String value) {
    assertThat(producer.addPartitions(socket, 3, topic, 0)).containsExactly(NONE);
    assertThat(producer.produce(socket, 11, topic, sequence, value)).isEqualTo(NONE);
  }

  private Errors end(boolean commit) {
    return retried(() -> producer.end(socket, 3, commit));
  }

  private Errors init(InitProducerIdRequestData request, int version) {
    return Errors.forCode(
        socket.call(request, version, new InitProducerIdResponseData()).errorCode());
  }

  private PartitionData fetch(int isolation) {
    var request = Messages.fetchRequest(topic, 1 << 20, 0).setIsolationLevel((byte) isolation);
    return Messages.fetch(socket, request).getFirst();
  }

  private OffsetFetchResponsePartition offset(boolean stable) {
    var partition =
        new OffsetFetchRequestData.OffsetFetchRequestTopic()
            .setName(topic)
            .setPartitionIndexes(List.of(0));
    return offset(
        new OffsetFetchRequestData()
            .setGroupId(id)
            .setTopics(List.of(partition))
            .setRequireStable(stable));
  }

  private OffsetFetchResponsePartition offset(OffsetFetchRequestData request) {
    var response = socket.call(request, 7, new OffsetFetchResponseData());
    return response.topics().getFirst().partitions().getFirst();
  }
}
