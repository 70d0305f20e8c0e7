package dev.funes.broker.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CatalogPropagationTest {
  private static final NodeId GOOD = new NodeId(2);
  private static final NodeId BAD = new NodeId(3);

  private volatile Supplier<CompletableFuture<?>> bad = CompletableFuture::new;
  private volatile List<NodeId> others = List.of(GOOD, BAD);
  private final CatalogPropagation propagation =
      new CatalogPropagation(
          () -> others,
          (node, _) -> node.equals(GOOD) ? CompletableFuture.completedFuture(null) : bad.get());

  @Test
  void aNodeThatTimesOutDelaysOneChangeAndIsAwaitedAgainOnceItResponds() {
    bad = () -> new CompletableFuture<>().orTimeout(300, TimeUnit.MILLISECONDS);
    propagation.await(1).join();
    assertThat(propagation.await(2)).isCompleted();

    bad = () -> new CompletableFuture<>().completeOnTimeout(null, 50, TimeUnit.MILLISECONDS);
    await().atMost(Duration.ofSeconds(60)).until(() -> !propagation.await(3).isDone());
    others = List.of();
  }

  @Test
  void aChangeWaitsForEveryNodeAndAFailureEndsTheWait() {
    CompletableFuture<Void> call = new CompletableFuture<>();
    bad = () -> call;
    CompletableFuture<Void> propagated = propagation.await(1);
    assertThat(propagated).isNotDone();

    call.completeExceptionally(new IOException("connection refused"));
    assertThat(propagated).isCompleted();
    others = List.of();
  }
}
