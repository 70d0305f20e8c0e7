package dev.funes.replication.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteCacheTest {
  private final List<Runnable> downloads = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private final RemoteCache cache = new RemoteCache(40, downloads::add, nanos::get);

  @Test
  void readersShareOneDownload() {
    NotCachedException first = miss("a");
    NotCachedException second = miss("a");
    assertThat(downloads).hasSize(1);
    assertThat(first.ready()).isNotDone();

    finishDownloads();

    assertThat(second.ready()).isCompleted();
    assertThat(cache.get(item("a"))).isEqualTo("a");
  }

  @Test
  void moreReadersThanFitAllProgressWithOneDownloadEach() {
    List<String> waiting = new ArrayList<>(IntStream.range(0, 25).mapToObj(i -> "k" + i).toList());
    for (int round = 0; round < 25; round++) {
      waiting.removeIf(this::isRead);
      assertThat(cache.figures().sizeBytes()).isLessThanOrEqualTo(40);
      finishDownloads();
    }
    assertThat(waiting).isEmpty();
    assertThat(cache.figures().downloadedBytes()).isEqualTo(250);
  }

  @Test
  void readAheadTakesHalfOfTheCacheUntilItIsAbandoned() {
    Stream.of("a", "b", "c").forEach(key -> cache.prefetch(item(key)));
    assertThat(downloads).hasSize(2);
    finishDownloads();

    nanos.addAndGet(RemoteCache.PREFETCHED_NANOS_MAX);
    cache.prefetch(item("c"));

    assertThat(downloads).hasSize(1);
  }

  @Test
  void aFailureIsReportedAndLaterRetried() {
    var failing =
        new RemoteCache.Item<String>(
            "a",
            String.class,
            10,
            () -> {
              throw new IOException("connection refused");
            });
    assertThatThrownBy(() -> cache.get(failing)).isInstanceOf(NotCachedException.class);
    finishDownloads();
    assertThatThrownBy(() -> cache.get(failing))
        .isInstanceOf(RemoteReadException.class)
        .hasMessageContaining("connection refused");

    nanos.addAndGet(RemoteCache.FAILURE_NANOS);
    miss("a");
    finishDownloads();

    assertThat(cache.get(item("a"))).isEqualTo("a");
    assertThat(cache.figures()).isEqualTo(new RemoteCache.Figures(10, 10, 1));
  }

  @Test
  void readersWithoutCapacityEvictNothingAndShareOneTimer() {
    Stream.of("a", "b", "c", "manifest").forEach(this::miss);
    finishDownloads();
    cache.get(item("manifest"));
    var large = new RemoteCache.Item<>("large", String.class, 20, () -> "large");

    var first = assertThrows(NotCachedException.class, () -> cache.get(large)).ready();
    var second = assertThrows(NotCachedException.class, () -> cache.get(large)).ready();

    assertThat(first)
        .satisfiesAnyOf(it -> assertThat(it).isSameAs(second), it -> assertThat(it).isDone());
    assertThat(cache.contains("manifest")).isTrue();
    assertThat(downloads).isEmpty();
  }

  @Test
  void aStoreThatHangsFailsItsReadersUntilItResponds() {
    Stream.of("a", "b", "c", "d", "no room").forEach(this::miss);

    nanos.addAndGet(RemoteCache.SILENCE_NANOS_MAX);

    for (String key : List.of("a", "no room")) {
      assertThatThrownBy(() -> cache.get(item(key)))
          .hasMessageEndingWith("no download has succeeded for 10 s");
    }
    downloads.removeFirst().run();
    assertThat(cache.get(item("a"))).isEqualTo("a");
    miss("b");
  }

  private boolean isRead(String key) {
    try {
      return cache.get(item(key)).equals(key);
    } catch (NotCachedException e) {
      return false;
    }
  }

  private NotCachedException miss(String key) {
    return assertThrows(NotCachedException.class, () -> cache.get(item(key)));
  }

  private void finishDownloads() {
    downloads.forEach(Runnable::run);
    downloads.clear();
  }

  private static RemoteCache.Item<String> item(String key) {
    return new RemoteCache.Item<>(key, String.class, 10, () -> key);
  }
}
