package dev.funes.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LoginThreadsTest {
  @Test
  void theQueueIsBoundedForEachHostAndInTotal() {
    CompletableFuture<String> gate = new CompletableFuture<>();
    List<CompletableFuture<String>> accepted = new ArrayList<>();
    try (LoginThreads threads = new LoginThreads()) {
      for (int host = 0; accepted.size() < LoginThreads.WAITING_MAX; host++) {
        for (int i = 0; i < LoginThreads.WAITING_PER_HOST_MAX; i++) {
          accepted.add(threads.submit("host-" + host, gate::join));
        }
        assertRetriable(threads.submit("host-" + host, gate::join));
      }
      assertRetriable(threads.submit("another", gate::join));

      gate.complete("done");

      assertThat(accepted).map(CompletableFuture::join).containsOnly("done");
      assertThat(threads.submit("host-0", gate::join).join()).isEqualTo("done");
    } finally {
      gate.complete("done");
    }
  }

  private static void assertRetriable(CompletableFuture<String> login) {
    assertThat(login).isCompletedExceptionally();
    assertThat(BrokerErrors.from(catchThrowable(login::join)).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
