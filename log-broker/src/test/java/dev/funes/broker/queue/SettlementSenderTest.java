package dev.funes.broker.queue;

import static dev.funes.broker.queue.ScriptedLeaders.layout;
import static dev.funes.broker.queue.ScriptedLeaders.receipt;
import static dev.funes.proto.v1.SettleResponse.Result.LEASE_LOST;
import static dev.funes.proto.v1.SettleResponse.Result.SETTLED;
import static dev.funes.proto.v1.SettleResponse.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.ErrorCode;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.Settlement.Action;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class SettlementSenderTest {
  private final ScriptedLeaders leaders = new ScriptedLeaders();
  private final Retry retry = Retry.forMillis(6_000);

  @Test
  void resultsKeepTheirOrderAndAFailedLeaderAffectsOnlyItsOwn() {
    Settlement ofDeletedQueue =
        Settlement.newBuilder().setReceipt(receipt(9, 1).toBuilder().setQueueId(3)).build();
    var result = settle(of(0, Action.ACK), of(1, Action.ACK), ofDeletedQueue, of(0, Action.NACK));

    leaders.takeSettle(0).response().complete(results(SETTLED, LEASE_LOST));
    leaders.takeSettle(1).fail(ErrorCode.INTERNAL);

    assertThat(result.join()).isEqualTo(results(SETTLED, UNKNOWN, LEASE_LOST, LEASE_LOST));
  }

  @Test
  void aRepeatedNackIsNotReportedAsLostIfTheFirstMayHaveTakenEffect() {
    var result = settle(of(0, Action.ACK), of(0, Action.NACK), of(0, Action.REJECT));

    leaders.takeSettle(0).fail(ErrorCode.UNKNOWN_OUTCOME);
    leaders.takeSettle(0).response().complete(results(LEASE_LOST, LEASE_LOST, SETTLED));

    assertThat(result.join()).isEqualTo(results(LEASE_LOST, UNKNOWN, SETTLED));
  }

  private CompletableFuture<SettleResponse> settle(Settlement... settlements) {
    return new SettlementSender(leaders, retry).settle(layout(2), List.of(settlements));
  }

  private static Settlement of(int partition, Action action) {
    return Settlement.newBuilder().setReceipt(receipt(partition, 1)).setAction(action).build();
  }

  private static SettleResponse results(SettleResponse.Result... results) {
    return SettleResponse.newBuilder().addAllResults(List.of(results)).build();
  }
}
