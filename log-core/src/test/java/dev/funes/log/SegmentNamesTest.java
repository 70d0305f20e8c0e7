package dev.funes.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SegmentNamesTest {

  private static final Path ALL = Path.of("partitions").toAbsolutePath();
  private static final Path PARTITION = ALL.resolve("orders-0");

  private final List<Path> synced = new CopyOnWriteArrayList<>();

  @Test
  void fsyncsBothDirectoriesOncePerFile() throws IOException {
    SegmentNames names = new SegmentNames(synced::add);

    assertThat(syncedFor(names, new AppendPlace(700, 100))).containsExactly(PARTITION, ALL);
    assertThat(syncedFor(names, new AppendPlace(700, 200))).isEmpty();
    assertThat(syncedFor(names, new AppendPlace(900, 100))).containsExactly(PARTITION, ALL);
    assertThat(syncedFor(names, new AppendPlace(900, 0))).containsExactly(PARTITION, ALL);
  }

  @Test
  void onlyAwaitBlocksOnTheDisk() throws Exception {
    CompletableFuture<Boolean> disk = new CompletableFuture<>();
    SegmentNames names = new SegmentNames(_ -> disk.join());
    names.add(PARTITION, new AppendPlace(0, 0));
    FutureTask<Boolean> awaited =
        new FutureTask<>(() -> {
          names.await();
          return disk.isDone();
        });
    Thread thread = Thread.ofPlatform().daemon().start(awaited);
    await().until(() -> thread.getState() != Thread.State.RUNNABLE);

    disk.complete(true);

    assertThat(awaited.get()).isTrue();
  }

  @Test
  void aFailureIsReportedByEveryLaterAwait() {
    IOException failure = new IOException("Input/output error");
    SegmentNames names =
        new SegmentNames(directory -> {
          if (directory.equals(PARTITION)) {
            throw failure;
          }
        });

    names.add(PARTITION, new AppendPlace(0, 0));
    assertThatThrownBy(names::await).isSameAs(failure);

    names.add(ALL.resolve("orders-1"), new AppendPlace(0, 0));
    assertThatThrownBy(names::await).isSameAs(failure);
  }

  private List<Path> syncedFor(SegmentNames names, AppendPlace place) throws IOException {
    synced.clear();
    names.add(PARTITION, place);
    names.await();
    return synced;
  }
}
