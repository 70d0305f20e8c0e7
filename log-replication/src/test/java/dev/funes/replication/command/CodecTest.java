package dev.funes.replication.command;

import static dev.funes.replication.command.TestCommands.onlyKnownFailures;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.Seed;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CodecTest {

  @Test
  void entriesSurviveARoundTrip() {
    Random random = Seed.random("entriesComeBackAsTheyWere");
    for (int run = 0; run < 500; run++) {
      DataEntry entry = new DataEntry(random.nextLong(), commands(random));

      ByteBuffer bytes = entry.encode();

      assertThat(DataEntry.decode(bytes.asReadOnlyBuffer())).isEqualTo(entry);
    }
  }

  @Test
  void theComputedSizeIsTheEncodedSize() {
    Random random = Seed.random("sizeOfACommandIsWhatItTakes");
    for (int run = 0; run < 500; run++) {
      Command command = TestCommands.random(random);

      int bytes = new DataEntry(0, List.of(command)).encode().remaining();

      assertThat(bytes).isEqualTo(DataEntry.HEADER_BYTES + CommandCodec.sizeBytes(command));
    }
  }

  @Test
  void aBatchIsASliceOfTheEntryAndNoCopy() {
    ByteBuffer bytes =
        new DataEntry(
                0, List.of(new Command.Append(new PartitionId(1, 0), TestCommands.batch("a"))))
            .encode();

    Command.Append append = (Command.Append) DataEntry.decode(bytes).commands().getFirst();
    int at = bytes.limit() - append.batch().remaining();
    append.batch().put(0, (byte) 99);

    assertThat(bytes.get(at)).isEqualTo((byte) 99);
  }

  @Test
  void groupCommandsThatOnlyStoredLogsContainAreDecoded() {
    String group = "000167";
    String offsets =
        "00000001" + "0000000000000007" + "00000002" + "0000000000000005" + "ffffffff" + "0000";
    var expected = List.of(new GroupOffset(7, 2, new CommittedOffset(5, -1, "", 0)));

    assertThat(decode(5, group + offsets)).isEqualTo(new GroupCommand.StoreOffsets("g", expected));
    assertThat(decode(25, group + "00016d" + "0000000000000003" + offsets + "000169"))
        .isEqualTo(new GroupCommand.CommitOffsets("g", "m", 3, expected, "i", false));
  }

  private static Command decode(int type, String hex) {
    String command = "%02x%08x%s".formatted(type, hex.length() / 2, hex);
    return CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(command)));
  }

  @Test
  void encodingLeavesTheBatchUnread() {
    ByteBuffer batch = TestCommands.batch("a");

    new DataEntry(0, List.of(new Command.Append(new PartitionId(1, 0), batch))).encode();

    assertThat(batch.position()).isZero();
  }

  @Test
  void everyTruncatedEntryIsRejected() {
    Random random = Seed.random("everyCutOfAnEntryIsRefused");
    byte[] whole = new DataEntry(1, commands(random)).encode().array();
    for (int cut = 0; cut < whole.length; cut++) {
      ByteBuffer bytes = ByteBuffer.wrap(whole, 0, cut).slice();

      assertThatThrownBy(() -> DataEntry.decode(bytes))
          .as("cut at %d of %d", cut, whole.length)
          .isInstanceOf(MalformedEntryException.class);
    }
  }

  @Test
  void randomBytesAreDecodedOrRejectedWithAKnownException() {
    Random random = Seed.random("garbageIsAnEntryOrRefusedButNothingElse");
    for (int run = 0; run < 5_000; run++) {
      byte[] bytes = new DataEntry(1, commands(random)).encode().array();
      for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      onlyKnownFailures(bytes, DataEntry::decode);
      random.nextBytes(bytes);
      bytes[0] = 1;
      onlyKnownFailures(bytes, DataEntry::decode);
      onlyKnownFailures(bytes, EntryReply::decode);
    }
  }

  @Test
  void aNewerVersionIsNotTakenForGarbage() {
    byte[] entry = new DataEntry(1, List.of()).encode().array();
    entry[0] = 2;

    assertThatThrownBy(() -> DataEntry.decode(ByteBuffer.wrap(entry)))
        .isInstanceOf(UnknownCommandException.class)
        .hasMessageContaining("version 2")
        .hasMessageContaining("upgrade");
  }

  @Test
  void repliesSurviveARoundTrip() {
    EntryReply reply =
        new EntryReply(
            List.of(
                new Outcome.Appended(5, false),
                new Outcome.Appended(Long.MAX_VALUE, true),
                new Outcome.Done(),
                new Outcome.UnknownPartition(),
                new Outcome.OutOfOrder(4, 9),
                new Outcome.Fenced((short) 3),
                new Outcome.UnknownProducer(),
                new Outcome.Invalid("why"),
                new Outcome.Conflict(17),
                new Outcome.NotOwner(new PartitionId(3, 4)),
                new Outcome.UnknownMember(),
                new Outcome.GroupUpdated(5, 6),
                new Outcome.VersionConflict(7),
                new Outcome.UnknownGroup(),
                new Outcome.BookmarkExists(),
                new Outcome.UnknownBookmark(),
                new Outcome.BookmarksFull(1_000)));

    assertThat(EntryReply.decode(reply.encode())).isEqualTo(reply);
  }

  @Test
  void aStringThatIsTooLongIsRejectedBeforeItIsProposed() {
    Command command = new GroupCommand.DeleteOffsets("g".repeat(70_000), List.of());

    assertThatThrownBy(() -> CommandCodec.sizeBytes(command))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65535");
  }

  private static List<Command> commands(Random random) {
    List<Command> commands = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      commands.add(TestCommands.random(random));
    }
    return commands;
  }
}
