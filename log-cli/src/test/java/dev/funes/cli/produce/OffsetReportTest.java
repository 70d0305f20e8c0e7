package dev.funes.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.RecordPosition;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the offset report with a slow reader. */
class OffsetReportTest {
  private static final int RECORDS = 5_000;

  private final ByteArrayOutputStream read = new ByteArrayOutputStream();
  private final CountDownLatch reads = new CountDownLatch(1);

  @Test
  void closeWaitsForASlowReader() throws Exception {
    OffsetReport report = report();
    Thread closing = Thread.ofPlatform().start(report::close);
    assertThat(closing.join(Duration.ofMillis(200))).as("closed before it was read").isFalse();

    reads.countDown();

    assertThat(closing.join(Duration.ofSeconds(20))).isTrue();
    assertThat(read.toString(UTF_8).lines())
        .hasSize(RECORDS)
        .last()
        .isEqualTo("{\"line\":4999,\"topic\":\"t\",\"partition\":0,\"offset\":4999}");
  }

  @Test
  void anInterruptedCommandDoesNotWaitForLong() {
    OffsetReport report = report();

    report.close(Duration.ofMillis(100));

    assertThat(read.size()).isZero();
    reads.countDown();
  }

  private OffsetReport report() {
    OffsetReport report =
        OffsetReport.json(
            new OutputStream() {
              @Override
              public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
              }

              @Override
              public void write(byte[] bytes, int from, int length) {
                try {
                  reads.await(1, TimeUnit.MINUTES);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
                read.write(bytes, from, length);
              }
            });
    for (int i = 0; i < RECORDS; i++) {
      report.add(i, CompletableFuture.completedFuture(new RecordPosition("t", 0, i, 0)));
    }
    return report;
  }
}
