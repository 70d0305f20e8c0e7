package dev.funes.replication.propose;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.propose.CommandQueue.Pending;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryParticipantsTest {
  @TempDir Path directory;

  /** Each pair of batches follows one with the sequences 0 and 1 in epoch 1. */
  @Test
  void appendsAreOfferedExactlyIfApplyWritesThemAll() throws IOException {
    StateHarness replica = new StateHarness(directory, 1 << 30);
    var participants = new EntryParticipants(replica::log, () -> replica.state.keyed());
    RecordingParticipant participant = new RecordingParticipant();
    int index = 0;
    int offered = 0;

    for (int pair = 0; pair < 81; pair++) {
      PartitionId id = new PartitionId(1, pair);
      participants.add(id, participant);
      participant.baseOffsets.clear();
      Command create = new Command.PutPartition(id, "jobs", TestCommands.SMALL);
      replica.apply(++index, new DataEntry(1, List.of(create, append(id, 3))));
      List<Command> commands = new ArrayList<>(List.of(append(id, pair / 9), append(id, pair % 9)));

      participants
          .join(
              commands.stream()
                  .map(each -> new Pending(each, 1, 0, new CompletableFuture<>()))
                  .toList(),
              () -> 0)
          .forEach(added -> commands.add(added.command()));
      var outcomes = replica.apply(++index, new DataEntry(1, commands)).outcomes();

      if (replica.log(id).endOffset() == 6) {
        offered++;
        assertThat(participant.baseOffsets).as("pair %d", pair).containsExactly(2L, 4L);
        assertThat(outcomes.getLast()).isEqualTo(new Outcome.RowsChanged(index));
      } else {
        assertThat(participant.baseOffsets).as("pair %d", pair).isEmpty();
      }
    }
    assertThat(offered).isPositive();
    replica.abandon();
  }

  /** The variants are the epochs 0 to 2, each with the base sequences 0, 2 and 4. */
  private static Command append(PartitionId id, int variant) {
    return new Command.Append(id, TestCommands.batch(9, variant / 3, 2 * (variant % 3), "a", "b"));
  }
}
