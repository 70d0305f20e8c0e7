package dev.funes.broker.routing;

import static dev.funes.broker.routing.FakeRaftState.SECOND;
import static dev.funes.broker.routing.FakeRaftState.SELF;
import static dev.funes.broker.routing.FakeRaftState.THIRD;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetadataPropagationTest {
  private final MetadataPropagation propagation = new MetadataPropagation(new FakeRaftState());
  private volatile Supplier<CompletableFuture<?>> third = CompletableFuture::new;

  @AfterEach
  void close() {
    propagation.close();
  }

  @Test
  void aNodeThatTimesOutDelaysOneChangeAndIsAwaitedAgainOnceItResponds() {
    timeOutOnce();
    assertThat(awaitResponsive()).isCompleted();

    third = () -> new CompletableFuture<>().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS);
    await().atMost(Duration.ofSeconds(60)).until(() -> !awaitResponsive().isDone());
  }

  @Test
  void awaitAllWaitsEvenForANodeThatHasTimedOut() {
    timeOutOnce();
    third = CompletableFuture::new;
    assertThat(propagation.awaitAll(this::send)).isNotDone();
  }

  @Test
  void aChangeWaitsForEveryNodeAndAFailureEndsTheWait() {
    CompletableFuture<Void> call = new CompletableFuture<>();
    third = () -> call;
    var waits = List.of(awaitResponsive(), propagation.awaitAll(this::send));
    assertThat(waits).noneMatch(CompletableFuture::isDone);

    call.completeExceptionally(new IOException("connection refused"));
    assertThat(waits).allSatisfy(wait -> assertThat(wait).isCompleted());
  }

  @Test
  void oneNodesFailureDoesNotEndTheWaitForAnother() {
    assertThat(
            propagation.awaitAll(
                node -> node.equals(SECOND) ? failedFuture(new IOException()) : send(node)))
        .isNotDone();
  }

  @Test
  void nothingIsAwaitedAfterClosing() {
    propagation.close();
    assertThat(awaitResponsive()).isCompleted();
  }

  private void timeOutOnce() {
    third = () -> new CompletableFuture<>().orTimeout(300, TimeUnit.MILLISECONDS);
    awaitResponsive().join();
  }

  private CompletableFuture<Void> awaitResponsive() {
    return propagation.awaitResponsive(this::send, () -> this::send);
  }

  private CompletableFuture<?> send(NodeId node) {
    assertThat(node).isNotEqualTo(SELF);
    return node.equals(THIRD) ? third.get() : completedFuture(null);
  }
}
