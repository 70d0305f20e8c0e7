package dev.funes.store;

import java.time.Duration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.retries.api.AcquireInitialTokenRequest;
import software.amazon.awssdk.retries.api.AcquireInitialTokenResponse;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RecordSuccessRequest;
import software.amazon.awssdk.retries.api.RecordSuccessResponse;
import software.amazon.awssdk.retries.api.RefreshRetryTokenRequest;
import software.amazon.awssdk.retries.api.RefreshRetryTokenResponse;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.retries.api.RetryToken;
import software.amazon.awssdk.retries.api.TokenAcquisitionFailedException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Retries a throttled request until its time limit. Other failures get the few attempts of the
 * SDK's standard strategy, so that an outage is still reported soon. Thread-safe.
 */
final class ThrottlingRetries implements RetryStrategy {
  private static final int SERVICE_UNAVAILABLE = 503;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(3);

  private final RetryStrategy standard = AwsRetryStrategy.standardRetryStrategy();
  private final BackoffStrategy backoff =
      BackoffStrategy.exponentialDelayHalfJitter(FIRST_PAUSE, PAUSE_MAX);
  private final Duration timeout;

  /** The state of one request. */
  private record Attempts(RetryToken standard, long startedNanos, int throttled)
      implements RetryToken {}

  ThrottlingRetries(Duration timeout) {
    this.timeout = timeout;
  }

  @Override
  public AcquireInitialTokenResponse acquireInitialToken(AcquireInitialTokenRequest request) {
    AcquireInitialTokenResponse first = standard.acquireInitialToken(request);
    return AcquireInitialTokenResponse.create(
        new Attempts(first.token(), System.nanoTime(), 0), first.delay());
  }

  @Override
  public RefreshRetryTokenResponse refreshRetryToken(RefreshRetryTokenRequest request) {
    Attempts past = (Attempts) request.token();
    if (!isThrottling(request.failure())) {
      RefreshRetryTokenResponse next =
          standard.refreshRetryToken(request.toBuilder().token(past.standard()).build());
      return RefreshRetryTokenResponse.create(
          new Attempts(next.token(), past.startedNanos(), past.throttled()), next.delay());
    }
    Attempts next = new Attempts(past.standard(), past.startedNanos(), past.throttled() + 1);
    Duration pause = backoff.computeDelay(next.throttled() + 1);
    // Giving up before the timeout makes the error name the store's response.
    if (pause.plusNanos(System.nanoTime() - past.startedNanos()).compareTo(timeout) >= 0) {
      throw new TokenAcquisitionFailedException(
          "throttled until the time limit", next, request.failure());
    }
    return RefreshRetryTokenResponse.create(next, pause);
  }

  /** The response to a HEAD request has no body, and so no error code. */
  private static boolean isThrottling(Throwable failure) {
    return failure instanceof AwsServiceException rejected
        && (rejected.isThrottlingException()
            || (rejected instanceof S3Exception && rejected.statusCode() == SERVICE_UNAVAILABLE));
  }

  @Override
  public RecordSuccessResponse recordSuccess(RecordSuccessRequest request) {
    return standard.recordSuccess(
        RecordSuccessRequest.create(((Attempts) request.token()).standard()));
  }

  @Override
  public int maxAttempts() {
    return Integer.MAX_VALUE;
  }

  /** Keeps the SDK from rebuilding this strategy. */
  @Override
  public boolean useClientDefaults() {
    return false;
  }

  @Override
  public Builder<?, ?> toBuilder() {
    throw new UnsupportedOperationException("this strategy has no settings");
  }
}
