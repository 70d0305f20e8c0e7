package dev.funes.replication.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command.ExpireSlots;
import dev.funes.state.KeyedState;
import dev.funes.state.StateChanges;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.SlotRows;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotExpiryTest {
  private static final long LIFE = SlotExpiry.LIFE_MILLIS_MIN;

  @Test
  void onlyASlotThatWasClosedLongAgoMakesAnExpiryDue(@TempDir Path directory) throws IOException {
    try (KeyedState state = KeyedState.open(directory)) {
      StateChanges changes = state.changes();
      PartitionId id = new PartitionId(1, 0);
      SlotRows.put(changes.rows(), id, new PartitionSlot.Open("app", 7, (short) 0, 1, 0, 0));
      SlotRows.put(changes.rows(), id, new PartitionSlot.Closed(8, (short) 0, 1, 2 * LIFE));
      state.write(changes, 0);
      SlotExpiry expiry = new SlotExpiry(1);

      assertThat(expiry.due(state.rows(), 3 * LIFE)).isNull();
      assertThat(expiry.due(state.rows(), 4 * LIFE)).isEqualTo(new ExpireSlots(3 * LIFE));
    }
  }
}
