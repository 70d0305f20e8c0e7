package dev.funes.replication.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RowWindowTest {
  private final List<CompletableFuture<Outcome>> sent = new ArrayList<>();
  private boolean leads = true;
  private final RowWindow window =
      new RowWindow(_ -> {
        if (!leads) {
          return CompletableFuture.completedFuture(new Outcome.NotLeader(null, false));
        }
        sent.add(new CompletableFuture<>());
        return sent.getLast();
      });

  @Test
  void commandsBeyondTheLimitWaitInOrderAndALargeOneGoesAlone() {
    List<CompletableFuture<Outcome>> outcomes =
        IntStream.of(100, 100, 100, 300, 1).mapToObj(kib -> propose(kib << 10)).toList();
    assertThat(sent).hasSize(2);

    sent.get(0).complete(new Outcome.RowsChanged(1));
    assertThat(outcomes.get(0)).isCompletedWithValue(new Outcome.RowsChanged(1));
    sent.get(1).complete(new Outcome.UnknownOutcome("timeout"));
    assertThat(sent).hasSize(3);
    sent.get(2).complete(new Outcome.RowsChanged(2));
    assertThat(sent).hasSize(4);
    sent.get(3).complete(new Outcome.RowsChanged(3));
    assertThat(outcomes.get(3)).isCompletedWithValue(new Outcome.RowsChanged(3));
    assertThat(sent).hasSize(5);
  }

  @Test
  void waitingCommandsAreBoundedAndAllEndWhenLeadershipIsLost() {
    var _ = propose(RowWindow.IN_FLIGHT_BYTES_MAX);
    List<CompletableFuture<Outcome>> waiting =
        Stream.generate(() -> propose(1_024))
            .takeWhile(outcome -> !outcome.isDone())
            .limit(20_000)
            .toList();
    assertThat(waiting).hasSizeBetween(15_000, RowWindow.WAITING_BYTES_MAX / 1_024);
    assertThat(propose(1).getNow(null)).isInstanceOf(Outcome.Busy.class);

    leads = false;
    sent.getFirst().complete(new Outcome.NotLeader(null, true));
    assertThat(waiting)
        .allMatch(outcome -> new Outcome.NotLeader(null, false).equals(outcome.getNow(null)));
  }

  private CompletableFuture<Outcome> propose(int valueBytes) {
    return window.propose(
        new ChangeRows(1, 0, List.of(new Row(new byte[0], new byte[valueBytes])), List.of()));
  }
}
