package dev.funes.gateway.forward;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.gateway.GatewayException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the broker and the gateway, on a virtual thread. */
public final class BlockingCalls {
  private static final long WAIT_SECONDS_MAX = 120;

  private BlockingCalls() {}

  /** Throws {@link GatewayException} if the call fails. An interrupt cancels the call. */
  public static <T> T await(CompletableFuture<T> call) throws InterruptedException {
    try {
      return call.get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw GatewayException.from(e);
    } catch (TimeoutException e) {
      throw new BrokerException(
          BrokerErrors.unknownOutcome("no result after " + WAIT_SECONDS_MAX + " seconds"));
    } catch (InterruptedException e) {
      call.cancel(false);
      throw e;
    }
  }

  /** True if publishing the same message again would fail again, as with one that is too large. */
  public static boolean isPermanent(GatewayException failure) {
    return failure.kind() == GatewayException.Kind.ACCESS_DENIED
        || failure.kind() == GatewayException.Kind.LIMIT
        || failure.kind() == GatewayException.Kind.INVALID;
  }
}
