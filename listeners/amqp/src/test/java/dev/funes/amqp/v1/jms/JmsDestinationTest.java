package dev.funes.amqp.v1.jms;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JmsDestinationTest {
  @ParameterizedTest
  @CsvSource({
    "jobs, QUEUE, true, false",
    "jobs, UNSPECIFIED, true, false",
    "/queues/jobs, QUEUE, false, false",
    "/queues/jobs, UNSPECIFIED, false, false",
    "/queues/amq.gen-a, TEMPORARY_QUEUE, false, true",
    "/queues/amq.gen-a, UNSPECIFIED, false, false"
  })
  void aMissingQueueIsCreatedIgnoredOrRejected(
      String address, DestinationKind kind, boolean created, boolean ignored) {
    JmsDestination destination = JmsDestination.of(address, kind);

    assertThat(destination.isCreatedOnUse()).isEqualTo(created);
    assertThat(destination.isReply()).isEqualTo(ignored);
  }
}
