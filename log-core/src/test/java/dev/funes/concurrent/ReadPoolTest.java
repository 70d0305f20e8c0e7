package dev.funes.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ReadPoolTest {
  private final Semaphore turns = new Semaphore(2, true);
  private final ReadPool pool = new ReadPool("test", 1, 8, turns);
  private final CompletableFuture<Void> disk = new CompletableFuture<>();
  private final AtomicInteger reads = new AtomicInteger();

  @AfterEach
  void close() {
    disk.complete(null);
    pool.close();
  }

  @Test
  void tasksRunWhileOthersWaitForTheirTurnAtTheDisk() throws Exception {
    startReads(8);

    assertThat(pool.submit(() -> "live").get()).isEqualTo("live");
    await().until(() -> turns.getQueueLength() == 6 && reads.get() == 2);
  }

  @Test
  void theThreadsAreBoundedAndEveryReadGetsItsTurn() {
    startReads(50);
    await().until(() -> turns.getQueueLength() == 7);

    close();

    assertThat(reads).hasValue(50);
    assertThat(pool.getLargestPoolSize()).isEqualTo(9);
  }

  @Test
  void aFailedReadReturnsItsTurn() {
    disk.completeExceptionally(new IOException("broken"));

    assertThat(pool.submit(() -> ReadPool.readFromDisk(disk::join)))
        .failsWithin(Duration.ofSeconds(30));
    assertThat(turns.availablePermits()).isEqualTo(2);
    assertThat(pool.getCorePoolSize()).isEqualTo(1);
  }

  private void startReads(int count) {
    for (int i = 0; i < count; i++) {
      pool.execute(() ->
          ReadPool.readFromDisk(() -> {
            reads.incrementAndGet();
            disk.join();
          }));
    }
  }
}
