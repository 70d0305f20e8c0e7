package dev.funes.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.raft.RaftUnavailableException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class BrokerErrorsTest {
  @Test
  void aFailedReadBarrierIsNotAnInternalError() {
    var failure = new CompletionException(new RaftUnavailableException("node 1 is unreachable"));
    assertThat(BrokerErrors.from(failure))
        .isEqualTo(BrokerErrors.unavailable("node 1 is unreachable"));
  }
}
