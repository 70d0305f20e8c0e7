package dev.funes.broker;

import static dev.funes.broker.ErrorCode.NOT_LEADER;
import static dev.funes.broker.ErrorCode.UNAVAILABLE;
import static dev.funes.broker.ErrorCode.UNKNOWN_OUTCOME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.concurrent.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
final class RetryTest {
  private static final Retry RETRY = Retry.forMillis(60_000);

  private final AtomicInteger attempts = new AtomicInteger();

  @ParameterizedTest
  @EnumSource(ErrorCode.class)
  void onlyAnIdempotentOperationIsRepeatedAfterAnUnknownOutcome(ErrorCode code) {
    boolean noEffect = Set.of(NOT_LEADER, ErrorCode.RETRY, UNAVAILABLE).contains(code);

    assertThat(outcome(RETRY.nonIdempotent(failing(code)))).isEqualTo(noEffect ? null : code);
    assertThat(outcome(RETRY.idempotent(failing(code))))
        .isEqualTo(noEffect || code == UNKNOWN_OUTCOME ? null : code);
  }

  @Test
  void anUnknownOutcomeSurvivesLaterFailures() {
    assertThat(outcome(RETRY.idempotent(failing(UNKNOWN_OUTCOME, NOT_LEADER, ErrorCode.DISK_FULL))))
        .isEqualTo(UNKNOWN_OUTCOME);
    assertThat(attempts).hasValue(3);
  }

  @Test
  void aMissingLeaderIsReportedAsUnavailableAtTheTimeLimit() {
    assertThat(outcome(RETRY.withMillisMax(0).idempotent(failing(NOT_LEADER))))
        .isEqualTo(UNAVAILABLE);
  }

  @Test
  void furtherTransientFailuresAddToTheEarlierOnes() {
    Retry both =
        RETRY
            .alsoAfter(failure -> BrokerErrors.from(failure).code() == ErrorCode.DISK_FULL)
            .alsoAfter(failure -> BrokerErrors.from(failure).code() == ErrorCode.UNKNOWN_TOPIC);

    assertThat(outcome(both.nonIdempotent(failing(ErrorCode.DISK_FULL, ErrorCode.UNKNOWN_TOPIC))))
        .isNull();
  }

  @Test
  void pausesGrowAndNoAttemptStartsAfterTheTimeLimit() {
    ManualClock clock = new ManualClock(1);
    List<Long> startMillis = new ArrayList<>();
    CompletableFuture<Void> result =
        RETRY
            .timedBy(clock)
            .idempotent(() -> {
              startMillis.add(TimeUnit.NANOSECONDS.toMillis(clock.nanos()));
              throw new BrokerException(BrokerErrors.of(UNAVAILABLE, "no leader"));
            });

    clock.advance(Duration.ofSeconds(59));
    assertThat(result).isNotDone();
    clock.advance(Duration.ofMinutes(1));

    assertThat(result).isCompletedExceptionally();
    assertThat(startMillis.get(1)).isBetween(1L, 8L);
    assertThat(startMillis).hasSizeBetween(300, 1_000);
    assertThat(startMillis.getLast()).isBetween(59_800L, 60_000L);
  }

  @Test
  void aStoppedOperationIsNotRepeated() {
    Retry twice = RETRY.until(() -> attempts.get() == 2);

    assertThat(outcome(twice.idempotent(failing(UNAVAILABLE, UNAVAILABLE)))).isEqualTo(UNAVAILABLE);
    assertThat(attempts).hasValue(2);
  }

  @Test
  void aBlockingOperationEndsAtAnUnknownOutcome() {
    var operation = failing(NOT_LEADER, UNKNOWN_OUTCOME);

    assertThatThrownBy(() -> RETRY.nonIdempotentBlocking(operation).join())
        .hasMessage("UNKNOWN_OUTCOME");
  }

  /** Fails with each of the codes in turn, and then succeeds. */
  private Supplier<CompletableFuture<Void>> failing(ErrorCode... codes) {
    attempts.set(0);
    return () -> {
      int attempt = attempts.getAndIncrement();
      if (attempt < codes.length) {
        throw new BrokerException(BrokerErrors.of(codes[attempt], codes[attempt].name()));
      }
      return CompletableFuture.completedFuture(null);
    };
  }

  private static ErrorCode outcome(CompletableFuture<?> result) {
    return result
        .handle((_, failure) -> failure == null ? null : BrokerErrors.from(failure).code())
        .join();
  }
}
