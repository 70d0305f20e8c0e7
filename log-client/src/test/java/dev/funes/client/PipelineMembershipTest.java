package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.proto.v1.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A pipeline whose group and transaction coordinators are scripted. */
class PipelineMembershipTest extends FakeGroupMembers {
  // Only a rebalance or stop() ends a transaction within a test.
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private final List<String> read = new CopyOnWriteArrayList<>();
  private Duration timeout = TransactionalProducer.TIMEOUT_MAX;
  private Duration transformTime = Duration.ZERO;

  /** Runs a pipeline during the script, and returns what it asked the coordinator. */
  private List<String> run(Duration interval, Runnable script) {
    cluster.topic("output", 1);
    try (Pipeline pipeline =
        Pipeline.builder(cluster.config().build(), "group", "id")
            .transactionTimeout(timeout)
            .commitInterval(interval)
            .open()) {
      CompletableFuture<Void> running =
          CompletableFuture.runAsync(
              () -> pipeline.run(Subscription.to("orders"), this::transform),
              Thread::startVirtualThread);
      try {
        script.run();
      } finally {
        pipeline.stop();
        running.join();
      }
    }
    assertThat(group.received)
        .as("plain commits")
        .noneMatch(received -> received.startsWith("commit"));
    return cluster.transactions.distinctRequests();
  }

  private List<ProducerRecord> transform(ConsumedRecord record) {
    await().pollDelay(transformTime).until(() -> true);
    read.add(record.partition() + "@" + record.offset());
    return List.of(ProducerRecord.of("output", null, record.record().value()));
  }

  private void awaitRead(int count) {
    await().pollInterval(SHORT).atMost(LONG).until(() -> read.size() >= count);
  }

  @Test
  void commitsBeforeItReleasesAPartition() {
    write(P0, 2);
    List<String> requests =
        run(
            INTERVAL,
            () -> {
              group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
              awaitRead(2);
              group.push(group.link(0), FakeGroup.revoke(FakeGroup.assignment(2), P0));
              await().atMost(LONG).until(() -> group.received.contains("release orders-0"));
              assertThat(cluster.transactions.requests).contains("commit 100");
            });
    assertThat(requests).containsExactly("init", "stage orders-0=2 in 1", "commit 100");
  }

  @Test
  void abortsWhenAPartitionIsLostAndRewindsTheOthers() {
    write(P0, 1);
    write(P1, 1);
    List<String> requests =
        run(
            INTERVAL,
            () -> {
              group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0", "orders-1@1=0"));
              awaitRead(2);
              group.push(group.link(0), FakeGroup.assignment(2, "orders-1@1=0"));
              awaitRead(3);
            });
    assertThat(read).containsExactlyInAnyOrder("0@0", "1@0", "1@0");
    assertThat(requests)
        .containsExactly("init", "abort 100", "stage orders-1=1 in 2", "commit 101");
  }

  @Test
  void commitsWithinAPollIfTheTransformIsSlow() {
    timeout = Duration.ofMillis(2); // The scripted coordinator does not enforce it.
    transformTime = timeout;
    ProducerRecord record = ProducerRecord.of("orders", null, new byte[1]);
    try (Producer producer = Producer.open(cluster.config().build())) {
      producer.appendAtomically(P0, List.of(record, record)).join();
    }
    cluster.transactions.endErrors.add(ErrorCode.TRANSACTION_ABORTED);
    List<String> requests =
        run(
            Duration.ZERO,
            () -> {
              group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
              awaitRead(3);
            });
    assertThat(read).containsExactly("0@0", "0@0", "0@1");
    assertThat(requests)
        .endsWith("stage orders-0=1 in 1", "commit 101", "stage orders-0=2 in 1", "commit 102");
  }

  @Test
  void readsAgainOnlyIfAnUnknownOutcomeTurnsOutToBeAnAbort() {
    write(P0, 1);
    cluster.transactions.endErrors.addAll(
        List.of(
            ErrorCode.UNKNOWN_OUTCOME, ErrorCode.TRANSACTION_ABORTED, ErrorCode.UNKNOWN_OUTCOME));
    List<String> requests =
        run(
            Duration.ZERO,
            () -> {
              group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
              awaitRead(2);
            });
    assertThat(read).containsExactly("0@0", "0@0");
    assertThat(requests)
        .containsExactly(
            "init",
            "stage orders-0=1 in 1",
            "commit 100",
            "init after 100",
            "stage orders-0=1 in 1",
            "commit 101");
  }
}
