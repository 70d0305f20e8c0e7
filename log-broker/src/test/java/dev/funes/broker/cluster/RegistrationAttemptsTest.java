package dev.funes.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RegistrationAttemptsTest {
  private final AtomicLong nanos = new AtomicLong(-TimeUnit.MINUTES.toNanos(5));
  private final RegistrationAttempts attempts = new RegistrationAttempts(nanos::get);
  private final List<CompletableFuture<Boolean>> sent = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();

  @Test
  void repeatsASuccessOnlyTenSecondsAfterTheResponse() {
    attempt();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
    sent.getFirst().complete(true);

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(10) - 1);
    attempt();
    assertThat(sent).hasSize(1);

    nanos.addAndGet(1);
    attempt();
    assertThat(sent).hasSize(2);
    assertThat(failures).isEmpty();
  }

  @Test
  void sendsOneRequestAtATime() {
    attempt();
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    attempt();

    assertThat(sent).hasSize(1);
  }

  @Test
  void reportsAFailureAndRetriesImmediately() {
    RuntimeException thrown = new IllegalStateException("thrown");
    RuntimeException returned = new IllegalStateException("returned");

    attempts.startIfDue(
        () -> {
          throw thrown;
        },
        failures::add);
    attempt();
    sent.getFirst().completeExceptionally(returned);
    attempt();

    assertThat(sent).hasSize(2);
    assertThat(failures).containsExactly(thrown, returned);
  }

  private void attempt() {
    attempts.startIfDue(
        () -> {
          sent.add(new CompletableFuture<>());
          return sent.getLast();
        },
        failures::add);
  }
}
