package dev.funes.broker.queue.engine.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.queue.engine.call.CountDelayedCall;
import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.record.MessageHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CountDelayedCallTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void delayedRecordsBehindAReadyOneCountOnceUntilTheyAreDue(boolean fair) {
    QueueFixture test = new QueueFixture(1, settings -> settings.setFair(fair));
    test.append(2, "a");
    test.append(20, "a", MessageHeaders.DELIVER_AT, test.now + 1_000);
    assertThat(delayed(test)).isEqualTo(20);

    test.append(40_000, null, MessageHeaders.DELIVER_AT, test.now + 3_000);
    assertThat(test.lease("", 1)).hasSize(1);
    assertThat(delayed(test)).isEqualTo(40_020);

    test.pass(1_010);
    assertThat(delayed(test)).isEqualTo(40_000);
    assertThat(test.lease("", 100)).hasSize(21);
    assertThat(delayed(test)).isEqualTo(40_000);
  }

  private static long delayed(QueueFixture test) {
    assertThat(test.call(new CountDelayedCall())).isTrue();
    QueuePartitionFigures figures = test.figures();
    return figures.delayed() + figures.unreadDelayed();
  }
}
