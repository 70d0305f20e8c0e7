package dev.funes.broker.queue;

import static dev.funes.broker.queue.ScriptedLeaders.eventually;
import static dev.funes.broker.queue.ScriptedLeaders.layout;
import static dev.funes.broker.queue.ScriptedLeaders.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.PurgeQueueRequest;
import dev.funes.proto.v1.RedriveRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class QueueChangesTest {
  private final ScriptedLeaders leaders = new ScriptedLeaders();
  private final QueueChanges changes = new QueueChanges(leaders, Retry.forMillis(60_000), null);

  @Test
  void aPurgeIsRepeatedOnlyUntilItMayHaveTakenEffect() {
    assertEndsAtUnknownOutcome(
        changes.purge(layout(1), PurgeQueueRequest.getDefaultInstance()), leaders.purges);
  }

  @Test
  void aRedriveIsRepeatedOnlyUntilItMayHaveTakenEffect() {
    assertEndsAtUnknownOutcome(
        changes.redrive(layout(1), RedriveRequest.getDefaultInstance()), leaders.redrives);
  }

  private static <Q, R> void assertEndsAtUnknownOutcome(
      CompletableFuture<R> result, List<ScriptedLeaders.Call<Q, R>> calls) {
    take(calls, _ -> true).fail(ErrorCode.NOT_LEADER);
    take(calls, _ -> true).fail(ErrorCode.UNKNOWN_OUTCOME);

    eventually(() -> assertThat(result.isDone() || !calls.isEmpty()).isTrue());
    assertThat(calls).isEmpty();
    assertThat(BrokerErrors.from(result.exceptionNow()).code())
        .isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
  }
}
