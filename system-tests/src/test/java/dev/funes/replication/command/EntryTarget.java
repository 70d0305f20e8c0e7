package dev.funes.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.fuzz.FuzzTarget;
import dev.funes.group.Assignor;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.Member;
import dev.funes.group.OpaqueBytes;
import dev.funes.log.LogSettings;
import dev.funes.record.BatchTarget;
import dev.funes.record.Compression;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The entries of a data Raft group, including the consumer group records inside them. */
public final class EntryTarget implements FuzzTarget {

  @Override
  public List<byte[]> seeds(Path node) {
    PartitionId partition = new PartitionId(1, 0);
    Member member =
        new Member(
            "m",
            "i",
            "c",
            "h",
            "z",
            new TreeSet<>(Set.of("t")),
            "",
            Assignor.BALANCED,
            10_000,
            10_000,
            1,
            new TreeMap<>());
    OpaqueBytes opaque = OpaqueBytes.copyOf(new byte[] {1, 2});
    ClassicMember classic =
        new ClassicMember(
            "m",
            "i",
            "c",
            "h",
            10_000,
            10_000,
            1,
            List.of(new ClassicMember.Protocol("p", opaque)),
            opaque);
    return Stream.<Command>of(
            new Command.Append(partition, BatchTarget.batch(Compression.NONE)),
            new Command.PutPartition(partition, "t", LogSettings.DEFAULTS),
            new Command.TrimBefore(partition, 3),
            new GroupCommand.DeleteOffsets("g", List.of(partition)),
            new GroupCommand.CommitOffsets("g", "m", 1, List.of(), "i", false),
            new GroupCommand.PutBookmark("g", "b", true, 10),
            new GroupCommand.UpdateGroup(
                "g", 0, new GroupRecord(1, 1, false, 0, List.of(member), null), null),
            new GroupCommand.UpdateClassicGroup(
                "g",
                new ClassicRecord(
                    1, 1, ClassicRecord.Phase.STABLE, "consumer", "p", "m", 0, List.of(classic))))
        .map(command -> FuzzTarget.bytes(new DataEntry(1, List.of(command)).encode()))
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    DataEntry entry;
    try {
      entry = DataEntry.decode(ByteBuffer.wrap(input));
    } catch (MalformedEntryException | UnknownCommandException e) {
      return;
    }
    ByteBuffer encoded = entry.encode();
    assertThat(DataEntry.decode(encoded.duplicate()).encode()).isEqualTo(encoded);
  }
}
