package dev.funes.log;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentCreationTest {
  private static final int SEGMENTS = 1_000;
  private static final byte[] DIRECT = {1, 2, 3};

  @TempDir Path directory;

  private final AtomicInteger arrivals = new AtomicInteger();
  private final long spinUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);

  @Test
  void aDirectWriteMayCreateTheFileAtTheSameMoment() throws Exception {
    Callable<Void> directWrites =
        () -> {
          for (int offset = 0; offset < SEGMENTS; offset++) {
            meet(offset);
            Files.write(SegmentFiles.log(directory, offset), DIRECT, CREATE, WRITE);
          }
          return null;
        };
    try (ExecutorService logWorker = Executors.newSingleThreadExecutor()) {
      Future<Void> written = logWorker.submit(directWrites);
      for (int offset = 0; offset < SEGMENTS; offset++) {
        Path file = SegmentFiles.log(directory, offset);
        meet(offset);
        Segment.create(file, LogSettings.SEGMENT_BYTES_MIN, 1, 0).close();
      }
      written.get();
    }
    for (int offset = 0; offset < SEGMENTS; offset++) {
      assertThat(SegmentFiles.log(directory, offset)).hasBinaryContent(DIRECT);
    }
  }

  /** Releases both threads together. A blocking barrier would wake one of them too late. */
  private void meet(int round) {
    arrivals.incrementAndGet();
    while (arrivals.get() < 2 * (round + 1) && System.nanoTime() - spinUntilNanos < 0) {
      Thread.onSpinWait();
    }
  }
}
