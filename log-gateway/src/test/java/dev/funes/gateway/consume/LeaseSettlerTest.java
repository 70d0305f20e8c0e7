package dev.funes.gateway.consume;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.SettleResponse.Result;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LeaseSettlerTest {
  private static final Settlement NACK =
      Settlement.newBuilder().setAction(Settlement.Action.NACK).build();

  private final Deque<CompletableFuture<SettleResponse>> calls = new ArrayDeque<>();
  private final AtomicInteger ended = new AtomicInteger();
  private final LeaseSettler settler =
      new LeaseSettler(
          _ -> {
            calls.add(new CompletableFuture<>());
            return calls.getLast();
          },
          Supplier::get,
          Runnable::run,
          ended::addAndGet);

  @Test
  void aSettlementIsRepeatedAfterItsCallerHasGivenUp() {
    CompletableFuture<Void> result = settler.add(NACK);

    respond(Result.UNKNOWN);

    assertThat(result).isCompletedExceptionally();
    assertThat(ended).hasValue(0);
    respond(Result.SETTLED);
    assertThat(ended).hasValue(1);
    assertThat(calls).isEmpty();
  }

  @Test
  void aHolderThatLeavesRepeatsNothing() {
    CompletableFuture<Void> result = settler.add(NACK);
    settler.stop();

    respond(Result.UNKNOWN);

    assertThat(result).isCompletedExceptionally();
    assertThat(calls).isEmpty();
  }

  private void respond(Result result) {
    calls.remove().complete(SettleResponse.newBuilder().addResults(result).build());
  }
}
