package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.RowCommand;
import dev.funes.replication.command.RowCommand.ChangeRows;
import dev.funes.replication.command.RowCommand.Row;
import dev.funes.state.RowReader;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A model of the rows of a Raft group, and random commands for them. Keys and values are hex. */
final class ModelRows {
  private static final HexFormat HEX = HexFormat.of();
  private static final int OWNERS = 3;
  private static final byte[] KEY_BYTES = {0, 1, (byte) 0x80, (byte) 0xff};

  private final Map<Long, Long> versions = new TreeMap<>();
  private final Map<Long, NavigableMap<String, String>> rows = new HashMap<>();

  /** The Raft index of the entry that is applied next. */
  long index;

  RowCommand next(Random random) {
    long owner = 1 + random.nextLong(OWNERS);
    long expected =
        switch (random.nextInt(8)) {
          case 0 -> index;
          case 1 -> random.nextLong(index + 1);
          default -> version(owner);
        };
    if (random.nextInt(10) == 0) {
      return new RowCommand.DropOwner(owner, expected);
    }
    return new ChangeRows(
        owner,
        expected,
        Stream.generate(() -> new Row(bytes(random), bytes(random)))
            .limit(random.nextInt(4))
            .toList(),
        Stream.generate(() -> bytes(random)).limit(random.nextInt(4)).toList());
  }

  Applied apply(RowCommand command) {
    long version = version(command.owner());
    if (version != command.expectedVersion() || version == index) {
      return new Outcome.VersionConflict(version);
    }
    if (!(command instanceof ChangeRows change)) {
      versions.remove(command.owner());
      return new Outcome.Done();
    }
    change.deletes().forEach(key -> of(change.owner()).remove(HEX.formatHex(key)));
    change
        .puts()
        .forEach(
            row -> of(change.owner()).put(HEX.formatHex(row.key()), HEX.formatHex(row.value())));
    versions.put(change.owner(), index);
    return new Outcome.RowsChanged(index);
  }

  void assertSame(OwnedRows actual) {
    assertThat(actual.owners()).containsExactlyElementsOf(versions.keySet());
    for (long id = 1; id <= OWNERS; id++) {
      long owner = id;
      NavigableMap<String, String> expected = of(owner);
      assertThat(actual.version(owner)).isEqualTo(version(owner));
      assertThat(scan(each -> actual.scan(owner, new byte[0], each)))
          .containsExactlyEntriesOf(expected);
      assertThat(scan(each -> actual.scan(owner, HEX.parseHex("ff"), HEX.parseHex("ff01"), each)))
          .containsExactlyEntriesOf(expected.tailMap("ff01"));
      assertThat(
              scan(each -> actual.scanRange(owner, HEX.parseHex("01"), HEX.parseHex("80ff"), each)))
          .containsExactlyEntriesOf(expected.subMap("01", "80ff"));
      expected.forEach((key, value) ->
          assertThat(actual.get(owner, HEX.parseHex(key))).isEqualTo(HEX.parseHex(value)));
    }
  }

  private static Map<String, String> scan(Consumer<RowReader.Visitor> scan) {
    Map<String, String> found = new LinkedHashMap<>();
    scan.accept((key, value) -> found.put(HEX.formatHex(key), HEX.formatHex(value)) == null);
    return found;
  }

  private long version(long owner) {
    return versions.getOrDefault(owner, 0L);
  }

  private NavigableMap<String, String> of(long owner) {
    return rows.computeIfAbsent(owner, _ -> new TreeMap<>());
  }

  private static byte[] bytes(Random random) {
    byte[] bytes = new byte[random.nextInt(3)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
    }
    return bytes;
  }
}
