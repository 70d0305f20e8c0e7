package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitWaitTest {

  private long now = Long.MAX_VALUE - 1; // Covers overflow.
  private final CommitWait wait = new CommitWait(() -> now);

  @Test
  void timeCountsFromTheFirstEntryThatIsNotCommitted() {
    assertThat(wait.nanos(-1, -1)).isZero();
    now += 100;
    assertThat(wait.nanos(-1, 0)).isZero();
    now += 3;
    assertThat(wait.nanos(-1, 1)).isEqualTo(3);
    now += 3;
    assertThat(wait.nanos(-1, 2)).isEqualTo(6);
  }

  @Test
  void eachCommitRestartsTheWait() {
    assertThat(wait.nanos(4, 6)).isZero();
    now += 3;
    assertThat(wait.nanos(5, 6)).isZero();
    now += 3;
    assertThat(wait.nanos(5, 6)).isEqualTo(3);
  }

  @Test
  void theWaitIsZeroWhileEverythingIsCommitted() {
    assertThat(wait.nanos(4, 5)).isZero();
    now += 3;
    assertThat(wait.nanos(5, 5)).isZero();
    now += 3;
    assertThat(wait.nanos(5, 5)).isZero();
    assertThat(wait.nanos(5, 6)).isZero();
  }
}
