package dev.funes.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScrapeQueueTest {
  @Test
  void scrapesBeyondTheLimitAreRejectedAndTheOthersComplete() {
    CompletableFuture<String> slow = new CompletableFuture<>();
    try (ScrapeQueue queue = new ScrapeQueue()) {
      List<CompletableFuture<String>> accepted =
          IntStream.rangeClosed(0, ScrapeQueue.WAITING_MAX)
              .mapToObj(_ -> queue.submit(slow::join))
              .toList();

      CompletableFuture<String> rejected = queue.submit(slow::join);
      slow.complete("metrics");

      assertThat(BrokerErrors.from(rejected.exceptionNow()).code()).isEqualTo(ErrorCode.RETRY);
      assertThat(accepted).extracting(CompletableFuture::join).containsOnly("metrics");
    }
  }
}
