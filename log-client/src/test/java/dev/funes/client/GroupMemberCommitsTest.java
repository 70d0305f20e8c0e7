package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.funes.proto.v1.ErrorCode;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests which offsets a group member commits, and when. */
class GroupMemberCommitsTest extends FakeGroupMembers {
  @Test
  void commitsWhatEarlierPollsReturnedAndNotTheLast() {
    write(P0, 1);
    try (Consumer consumer = open(eager())) {
      group.push(group.link(0), FakeGroup.assignment(3, "orders-0@3=0"));
      assertThat(consumer.poll(LONG)).hasSize(1);
      assertThat(group.received).isEmpty();

      pollUntil(consumer, () -> group.received.contains("commit orders-0=1 in 3"));

      write(P0, 1);
      assertThat(consumer.poll(LONG)).hasSize(1);
    }
    assertThat(group.received).containsExactly("commit orders-0=1 in 3", "leave");
    assertThat(callbacks.all).containsExactly("assigned [orders-0]", "revoked [orders-0]");
  }

  @Test
  void commitsProcessedRecordsOnClose() {
    write(P0, 3);
    try (Consumer consumer = open(lazy())) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      read(consumer, 3);
      consumer.commit();
      assertThat(group.received).containsExactly("commit orders-0=3 in 1");
      write(P0, 2);
      read(consumer, 2);
      assertThat(consumer.poll(SHORT)).isEmpty(); // Marks those two as processed.
    }
    assertThat(group.received)
        .containsExactly("commit orders-0=3 in 1", "commit orders-0=5 in 1", "leave");
  }

  @Test
  void aCommitFailsWithTheErrorThatEndedTheMembership() {
    write(P0, 3);
    try (Consumer consumer = open(lazy())) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      read(consumer, 3);

      group.breakStream(group.link(0), Status.UNAUTHENTICATED);

      // The first may be in flight when the stream ends; the second is not.
      for (int i = 0; i < 2; i++) {
        assertThatExceptionOfType(FunesException.class)
            .isThrownBy(consumer::commit)
            .satisfies(e -> assertThat(e.code().name()).isEqualTo("UNAUTHENTICATED"));
      }
    }
  }

  @Test
  void aCommitOfAClosedMemberFails() {
    write(P0, 3);
    Consumer consumer = open(lazy());
    group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
    read(consumer, 3);

    consumer.abort();

    assertThat(CompletableFuture.runAsync(consumer::commit))
        .failsWithin(LONG)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .withMessageContaining("the consumer is closed");
  }

  @Test
  void commitsBeforeAReleaseAndKeepsReadingOtherPartitions() {
    write(P0, 5);
    write(P1, 5);
    try (Consumer consumer = open(lazy())) {
      FakeGroup.Link link = group.link(0);
      group.push(link, FakeGroup.assignment(1, "orders-0@1=0", "orders-1@1=0"));
      read(consumer, 10);
      int streams = cluster.fetchesStarted.get();

      group.push(link, FakeGroup.revoke(FakeGroup.assignment(2, "orders-1@1=0"), P0));
      pollUntil(consumer, () -> group.received.contains("release orders-0"));

      assertThat(group.received).containsExactly("commit orders-0=5 in 1", "release orders-0");
      assertThat(callbacks.all)
          .containsExactly("assigned [orders-0, orders-1]", "revoked [orders-0]");
      group.push(link, FakeGroup.assignment(3, "orders-1@1=0"));
      write(P0, 1);
      write(P1, 1);
      assertThat(consumer.poll(LONG))
          .singleElement()
          .extracting(ConsumedRecord::topicPartition)
          .isEqualTo(P1);
      assertThat(cluster.fetchesStarted).as("no stream was opened again").hasValue(streams);
    }
  }

  @Test
  void readsRetainedPartitionsWhileCommittingRevokedOnes() {
    write(P0, 5);
    write(P1, 5);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> stored = new CompletableFuture<>();
    try (Consumer consumer = open(lazy())) {
      FakeGroup.Link link = group.link(0);
      group.push(link, FakeGroup.assignment(1, "orders-0@1=0", "orders-1@1=0"));
      read(consumer, 10);
      group.commits =
          commit -> {
            asked.complete(null);
            stored.join();
            return null;
          };
      group.push(link, FakeGroup.revoke(FakeGroup.assignment(2, "orders-1@1=0"), P0));
      pollUntil(consumer, asked::isDone);

      write(P0, 1);
      write(P1, 3);
      assertThat(read(consumer, 3)).as("of what stays").isEqualTo(3);
      assertThat(consumer.poll(SHORT)).as("of what goes").isEmpty();
      assertThat(callbacks.all).containsExactly("assigned [orders-0, orders-1]");

      stored.complete(null);
      pollUntil(consumer, () -> group.received.contains("release orders-0"));
      assertThat(callbacks.all)
          .containsExactly("assigned [orders-0, orders-1]", "revoked [orders-0]");
    }
  }

  @Test
  void resumesAPartitionWhoseRevocationIsWithdrawn() {
    write(P0, 5);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<Void> stored = new CompletableFuture<>();
    try (Consumer consumer = open(lazy())) {
      FakeGroup.Link link = group.link(0);
      group.push(link, FakeGroup.assignment(1, "orders-0@1=0"));
      read(consumer, 5);
      group.commits =
          commit -> {
            asked.complete(null);
            stored.join();
            return null;
          };
      group.push(link, FakeGroup.revoke(FakeGroup.assignment(2), P0));
      pollUntil(consumer, asked::isDone);

      group.push(link, FakeGroup.assignment(3, "orders-0@1=0"));
      write(P0, 2);
      assertThat(read(consumer, 2)).isEqualTo(2);

      stored.complete(null);
      assertThat(callbacks.all).containsExactly("assigned [orders-0]");
    }
  }

  @Test
  void commitsBeforeItReturnsAtMostOnce() {
    write(P0, 3);
    try (Consumer consumer = open(eager().delivery(Delivery.AT_MOST_ONCE))) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      int read = 0;
      while (read < 3) {
        read += consumer.poll(LONG).size();
        assertThat(group.received).last().isEqualTo("commit orders-0=" + read + " in 1");
      }
      group.commits = commit -> error(ErrorCode.NOT_OWNER);
      write(P0, 1);
      assertThat(consumer.poll(Duration.ofMillis(300))).as("it could not be stored").isEmpty();
    }
  }

  @Test
  void atMostOnceFetchesRecordsAgainAfterAFailedCommit() {
    write(P0, 10);
    try (Consumer consumer = open(eager().delivery(Delivery.AT_MOST_ONCE))) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      group.commits = commit -> error(ErrorCode.INVALID_ARGUMENT);
      assertThatExceptionOfType(FunesException.class)
          .isThrownBy(() -> pollUntil(consumer, () -> false));

      group.commits = commit -> null;

      assertThat(consumer.poll(LONG)).first().extracting(ConsumedRecord::offset).isEqualTo(0L);
    }
  }

  /** The coordinator also learns of the deletion, and changes the assignment. */
  @Test
  void continuesWhenACommitNamesADeletedTopic() {
    write(P0, 3);
    try (Consumer consumer = open(eager())) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      AtomicInteger rejected = new AtomicInteger();
      group.commits =
          commit -> rejected.getAndIncrement() == 0 ? error(ErrorCode.UNKNOWN_TOPIC) : null;
      read(consumer, 3);

      pollUntil(consumer, () -> group.received.contains("commit orders-0=3 in 1"));

      assertThat(rejected.get()).isGreaterThan(1);
    }
  }

  @Test
  void manualDeliveryNeverCommitsAutomatically() {
    write(P0, 5);
    try (Consumer consumer = open(eager().delivery(Delivery.MANUAL))) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      read(consumer, 5);
      assertThat(consumer.poll(SHORT)).isEmpty();
      assertThat(group.received).isEmpty();
      consumer.commit(Map.of(P0, 2L));
    }
    assertThat(group.received).containsExactly("commit orders-0=2 in 1", "leave");
  }

  @Test
  void aFencedCommitThrowsCommitFencedException() {
    try (Consumer consumer = open(lazy().delivery(Delivery.MANUAL))) {
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      pollUntil(consumer, () -> !callbacks.all.isEmpty());
      group.commits = commit -> error(ErrorCode.NOT_OWNER);

      assertThatExceptionOfType(CommitFencedException.class)
          .isThrownBy(consumer::commit)
          .satisfies(e -> assertThat(e.code().name()).isEqualTo("NOT_OWNER"));

      assertThat(cluster.offsets).isEmpty();
    }
  }

  @Test
  void aListenerCommitsAsAMemberDuringClose() {
    write(P0, 2);
    try (Consumer consumer =
        Consumer.open(
            cluster.config().build(), "shipping", lazy().delivery(Delivery.MANUAL).build())) {
      consumer.subscribe(
          Subscription.to("orders"),
          new RebalanceListener() {
            @Override
            public void onRevoked(Consumer of, Collection<TopicPartition> partitions) {
              of.commit();
            }
          });
      group.push(group.link(0), FakeGroup.assignment(1, "orders-0@1=0"));
      read(consumer, 2);
    }
    assertThat(group.received).containsExactly("commit orders-0=2 in 1", "leave");
  }
}
