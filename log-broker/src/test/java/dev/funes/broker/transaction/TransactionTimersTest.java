package dev.funes.broker.transaction;

import static dev.funes.broker.transaction.TransactionTimers.EXPIRE_EVERY_MILLIS;
import static dev.funes.transaction.TransactionLimits.IDLE_MILLIS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.command.TransactionCommand.AbortTransaction;
import dev.funes.replication.command.TransactionCommand.ExpireTransactions;
import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.Transaction.Result;
import dev.funes.transaction.TransactionChanges;
import dev.funes.transaction.TransactionRecord;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionTimersTest {
  private static final RaftGroupId RAFT_GROUP = new RaftGroupId(1);
  private static final int TIMEOUT = 1_000;
  private static final long START = 10 * IDLE_MILLIS_MAX;
  private static final TransactionRecord IDLE =
      TransactionRecord.first(ProducerPair.first(RAFT_GROUP, 0), null, TIMEOUT, START);
  private static final TransactionRecord OPEN = IDLE.adding(1, 0, START);

  private long wallMillis = START;
  private long monotonicMillis;
  private final TransactionTimers timers =
      new TransactionTimers(
          () -> Instant.ofEpochMilli(wallMillis),
          () -> TimeUnit.MILLISECONDS.toNanos(monotonicMillis));

  @Test
  void aNewLeaderAbortsAnOverdueTransactionInItsFirstRound() {
    wallMillis = START + TIMEOUT + 1;

    assertThat(round(0, OPEN)).isEqualTo(new AbortTransaction("app", 1, true));
  }

  @Test
  void aTransactionTimesOutEvenIfTheWallClockIsBehind() {
    wallMillis = START - 3_600_000;

    assertThat(round(0, OPEN)).isNull();
    assertThat(round(TIMEOUT, OPEN)).isNull();
    assertThat(round(TIMEOUT + 1, OPEN)).isEqualTo(new AbortTransaction("app", 1, true));
  }

  @Test
  void theNextTransactionOfAProducerHasItsOwnTimeout() {
    TransactionRecord next =
        OPEN.decided(Result.COMMITTED, START).completed(START).adding(1, 0, START);

    assertThat(round(0, OPEN)).isNull();
    assertThat(round(TIMEOUT + 1, next)).isNull();
    assertThat(round(2 * TIMEOUT + 2, next)).isEqualTo(new AbortTransaction("app", 2, true));
  }

  @Test
  void onlyAnIdleIdMakesAnExpiryDueAndScansAreSpacedOut(@TempDir Path directory)
      throws IOException {
    try (KeyedState state = KeyedState.open(directory)) {
      TransactionRows rows = new TransactionRows(state.rows());
      assertThat(timers.expiry(RAFT_GROUP, rows)).as("no ids").isNull();
      StateChanges changes = state.changes();
      TransactionChanges ids = new TransactionChanges(changes::rows);
      ids.create("idle", IDLE);
      ids.create("open", IDLE.adding(1, 0, 0));
      state.write(changes, 0);

      wallMillis = START + IDLE_MILLIS_MAX;
      assertThat(timers.expiry(RAFT_GROUP, rows)).as("not idle for long enough").isNull();
      wallMillis += EXPIRE_EVERY_MILLIS - 1;
      assertThat(timers.expiry(RAFT_GROUP, rows)).as("scanned recently").isNull();
      wallMillis++;
      assertThat(timers.expiry(RAFT_GROUP, rows))
          .isEqualTo(new ExpireTransactions(START + EXPIRE_EVERY_MILLIS));
    }
  }

  @ParameterizedTest
  @CsvSource({"48000, 900, 3000", "50000, 10, 5000"})
  void nearTheLimitTheLongestIdleIdsExpireEarly(
      int count, int keptSeconds, int expired, @TempDir Path directory) throws IOException {
    try (KeyedState state = KeyedState.open(directory)) {
      TransactionRows rows = new TransactionRows(state.rows());
      StateChanges changes = state.changes();
      TransactionChanges ids = new TransactionChanges(changes::rows);
      ids.create("open", IDLE.adding(1, 0, 0));
      for (int i = 1; i < count; i++) {
        ids.create("id" + i, TransactionRecord.first(IDLE.producer(), null, TIMEOUT, START + i));
      }
      state.write(changes, 0);

      wallMillis = START + TimeUnit.SECONDS.toMillis(keptSeconds);
      assertThat(timers.expiry(RAFT_GROUP, rows)).as("all were used recently").isNull();

      wallMillis += TimeUnit.MINUTES.toMillis(1);
      ExpireTransactions expiry = timers.expiry(RAFT_GROUP, rows);
      assertThat(expiry).isNotNull();
      assertThat(rows.idle(expiry.beforeMillis()))
          .hasSize(expired)
          .contains("id1", "id" + expired)
          .doesNotContain("open");
    }
  }

  private @Nullable AbortTransaction round(long atMillis, TransactionRecord record) {
    monotonicMillis = atMillis;
    AbortTransaction abort = timers.timeout("app", record);
    timers.endRound();
    return abort;
  }
}
