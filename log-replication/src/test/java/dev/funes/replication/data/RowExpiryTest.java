package dev.funes.replication.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowExpiryTest {
  /** Queue 1 exists, queue 2 is deleted, and queue 3 is too new. */
  private static final Catalog CATALOG =
      Catalog.EMPTY
          .withVersion(2)
          .with(
              new CatalogEntry(CatalogKind.QUEUE.key("q"), 1, 1, 0, false, List.of(), new byte[0]));

  @TempDir Path directory;
  private final Deque<Runnable> maintenance = new ArrayDeque<>();
  private final List<Command> proposed = new ArrayList<>();
  private final RowExpiry expiry = new RowExpiry(this::rows, this::propose, maintenance::add);
  private StateHarness replica;
  private int index;

  @BeforeEach
  void open() throws IOException {
    replica = new StateHarness(directory, Long.MAX_VALUE / 2);
    put(1, 0, 3);
    put(2, 1, 2_501);
    put(3, 0, 3);
  }

  @AfterEach
  void close() {
    replica.abandon();
  }

  @Test
  void onlyTheRowsOfDeletedQueuesGoAndInSlices() {
    expiry.run(CATALOG, 0);
    sweep(0);

    assertThat(rows().owners()).containsExactly(1L, 3L);
    assertThat(List.of(count(1), count(2), count(3))).containsExactly(3, 0, 3);
    assertThat(proposed)
        .extracting(each -> each instanceof ChangeRows change ? change.deletes().size() : 0)
        .containsExactly(1_000, 1_000, 500, 0);
  }

  @Test
  void theRowsOfPermanentOwnersStay() {
    put(RowCommand.permanentOwner(1), 0, 3);
    sweep(0);
    assertThat(count(RowCommand.permanentOwner(1))).isEqualTo(3);
  }

  @Test
  void rowsThatArriveDuringOrAfterASweepGoToo() {
    expiry.run(CATALOG, 0);
    put(2, 0, 1); // Before the part that is already deleted.
    sweep(0);
    sweep(1);
    assertThat(count(2)).isZero();
    sweep(2);

    put(2, 0, 1);
    sweep(3_600_000);
    assertThat(rows().owners()).containsExactly(1L, 3L);
    assertThat(count(2)).isZero();
  }

  @Test
  void laterRoundsFindDeletedQueuesWithoutReadingOtherOwners() {
    sweep(0);
    sweep(1);
    put(2, 0, 1); // Only a scan of all owners would find it.

    expiry.run(Catalog.EMPTY.withVersion(3), 2);
    while (!maintenance.isEmpty()) {
      maintenance.remove().run();
    }

    assertThat(rows().owners()).containsExactly(2L);
  }

  @Test
  void severalOwnersAreDeletedAtOnce() {
    IntStream.rangeClosed(4, 40).forEach(owner -> put(owner, 0, 1));

    expiry.run(CATALOG.withVersion(40), 0);
    assertThat(proposed).hasSize(16);

    sweep(0);
    assertThat(rows().owners()).containsExactly(1L);
  }

  private void sweep(long nowMillis) {
    expiry.run(CATALOG, nowMillis);
    while (!maintenance.isEmpty()) {
      maintenance.remove().run();
    }
  }

  private OwnedRows rows() {
    return new OwnedRows(replica.state.keyed().rows());
  }

  private int count(long owner) {
    List<byte[]> keys = new ArrayList<>();
    rows().scan(owner, new byte[0], (key, _) -> keys.add(key));
    return keys.size();
  }

  private void put(long owner, int from, int end) {
    List<Row> puts =
        IntStream.range(from, end)
            .mapToObj(i -> new Row(ByteBuffer.allocate(4).putInt(i).array(), new byte[1]))
            .toList();
    assertThat(apply(new ChangeRows(owner, rows().version(owner), puts, List.of())))
        .isInstanceOf(Outcome.RowsChanged.class);
  }

  private CompletableFuture<Outcome> propose(Command command) {
    proposed.add(command);
    return CompletableFuture.completedFuture(apply(command));
  }

  private Outcome apply(Command command) {
    try {
      return replica.apply(++index, new DataEntry(1, List.of(command))).outcomes().getFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
