package dev.funes.gateway.pubsub;

import static dev.funes.gateway.pubsub.RetainedBacklog.WINDOW_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RetainedBacklogTest {
  private final List<CompletableFuture<Void>> checks = new ArrayList<>();
  private final RetainedBacklog backlog =
      new RetainedBacklog(() -> {
        checks.add(new CompletableFuture<>());
        return checks.getLast();
      });

  @Test
  void publishersGetAtMostTwoWindowsAheadOfTheWriter() {
    for (int i = 0; i < 8; i++) {
      assertThat(backlog.admit(WINDOW_BYTES / 4)).isCompleted();
    }
    var third = backlog.admit(WINDOW_BYTES);
    var fourth = backlog.admit(WINDOW_BYTES);
    assertThat(third).isNotDone();
    assertThat(checks).hasSize(1);

    checks.getFirst().complete(null);

    assertThat(third).isCompleted();
    assertThat(fourth).isNotDone();
  }

  @Test
  void messagesFailWhileTheWriterIsUnavailableAndContinueAfterwards() {
    assertThat(backlog.admit(WINDOW_BYTES)).isCompleted();
    assertThat(backlog.admit(WINDOW_BYTES)).isCompleted();
    var waiting = backlog.admit(1);

    checks.getFirst().completeExceptionally(new IllegalStateException());
    assertThat(waiting).isCompletedExceptionally();

    var repeated = backlog.admit(1);
    assertThat(repeated).isNotDone();
    checks.getLast().complete(null);
    assertThat(repeated).isCompleted();
  }
}
