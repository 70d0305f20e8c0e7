package dev.funes.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RegistrationWarningsTest {
  private static final NodeEndpoint SELF = new NodeEndpoint(new NodeId(3), "here", 7070, 7080);

  // An arbitrary origin, because {@link System#nanoTime} may be negative.
  private final AtomicLong nanos = new AtomicLong(-TimeUnit.MINUTES.toNanos(5));
  private final RegistrationWarnings warnings = new RegistrationWarnings(nanos::get);

  @Test
  void reportsTheFirstFailureWithItsReasonAndAdvice() {
    BrokerException refused =
        new BrokerException(BrokerErrors.unavailable("node 1 did not respond: gone"));

    assertThat(warnings.failed(SELF, new CompletionException(refused)))
        .startsWith(
            "node 3 cannot register as here:7070 with the cluster (attempt 1): node 1 did not respond: gone.")
        .contains("funes cluster describe", "'id', 'host'")
        .doesNotContain("\n");
  }

  @Test
  void repeatsTheWarningOnlyAfterAMinute() {
    assertThat(warnings.failed(SELF, new IllegalStateException()))
        .contains("IllegalStateException");

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(60) - 1);
    assertThat(warnings.failed(SELF, new IllegalStateException("b"))).isNull();

    nanos.addAndGet(1);
    assertThat(warnings.failed(SELF, new IllegalStateException("c"))).contains("(attempt 3): c.");
    assertThat(warnings.failed(SELF, new IllegalStateException("d"))).isNull();
  }
}
