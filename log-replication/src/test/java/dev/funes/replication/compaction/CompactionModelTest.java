package dev.funes.replication.compaction;

import static dev.funes.replication.compaction.SimulatedGroup.ID;
import static dev.funes.replication.compaction.SimulatedGroup.SEGMENT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.record.Compression;
import dev.funes.replication.CompactionLimits;
import dev.funes.replication.Seed;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.CompactionCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compacts random histories on three replicas, with a key map smaller than the key set and with
 * appends, trims, restarts and new terms in the middle of rewrites.
 */
@Tag("slow")
class CompactionModelTest {
  private static final int KEYS = 80;
  private static final long TOMBSTONE_MILLIS = 4_000;

  private final Random random = Seed.random("CompactionModelTest");

  /** Every committed record ever appended, by offset. */
  private final NavigableMap<Long, String> committed = new TreeMap<>();

  private final Map<Long, Long> commitMillis = new HashMap<>();
  private final NavigableMap<Long, Map<Long, String>> openTransactions = new TreeMap<>();
  private SimulatedGroup group;
  private long nextProducerId;

  @Test
  void latestValuesSurviveAtTheirOffsetsAndReplicasStayEqual(@TempDir Path directory)
      throws IOException {
    try (SimulatedGroup opened = new SimulatedGroup(directory, 3, 400_000)) {
      group = opened;
      group.keyMapBytes = CompactionLimits.KEY_MAP_BYTES_MIN;
      group.configure("delete.retention.ms", TOMBSTONE_MILLIS);
      group.beforeProposal = this::interfere;
      for (int step = 0; step < Integer.getInteger("funes.steps", 25); step++) {
        for (int i = random.nextInt(8); i >= 0; i--) {
          write();
        }
        group.nowMillis += random.nextInt(1_500);
        tryPass();
        check();
      }

      group.beforeProposal = _ -> {};
      while (!openTransactions.isEmpty()) {
        endTransaction();
      }
      for (int i = 0; i < 2; i++) {
        group.nowMillis += TOMBSTONE_MILLIS + SEGMENT_MILLIS;
        group.compact();
      }
      List<String> expected =
          latest().entrySet().stream()
              .filter(each -> !isTombstone(each.getValue()))
              .map(each -> each.getKey() + ":" + each.getValue())
              .toList();
      assertThat(group.records().equals(expected)).as("exactly the latest values remain").isTrue();
      assertThat(group.progress().swaps()).isPositive();
      assertThat(group.aborted(0, Long.MAX_VALUE)).isEmpty();
      group.restart(1, true);
      group.assertEqualReplicas();
    }
  }

  private void tryPass() throws IOException {
    PassPlan plan = group.plan();
    try {
      if (plan.isDue()) {
        group.run(plan);
      }
    } catch (PassStopped e) {
      assertThat(e.getMessage()).containsAnyOf("elected", "trimmed");
    }
  }

  private void interfere(CompactionCommand next) {
    int follower = (group.leader + 1 + random.nextInt(2)) % 3;
    switch (random.nextInt(16)) {
      case 0 -> group.restart(follower, random.nextBoolean());
      case 1, 2, 3 -> group.replicas.get(random.nextInt(3)).finishCheckpoints();
      case 4, 5 -> write();
      case 6 -> {
        if (random.nextBoolean()) {
          group.commit(next); // The old leader's last proposal may be committed.
        }
        group.restart(group.leader, true);
        group.leader = follower;
        group.term++;
        throw PassStopped.cancelled("another leader was elected");
      }
      default -> {}
    }
  }

  private void write() {
    int choice = random.nextInt(50);
    if (choice == 0) {
      long start = group.log().logStartOffset() + random.nextInt(40);
      group.commit(new Command.TrimBefore(ID, start));
    } else if (choice < 20 && !openTransactions.isEmpty()) {
      endTransaction();
    } else {
      appendBatch(choice >= 42);
    }
  }

  private void appendBatch(boolean transactional) {
    String[] records = new String[1 + random.nextInt(12)];
    for (int i = 0; i < records.length; i++) {
      byte[] value = new byte[random.nextInt(10) == 0 ? 40_000 : 6];
      random.nextBytes(value);
      String key = random.nextInt(40) == 0 ? "" : "k" + random.nextInt(KEYS);
      records[i] =
          random.nextInt(6) == 0 ? key : key + "=" + Base64.getEncoder().encodeToString(value);
    }
    Compression codec = Compression.ofId(random.nextInt(Compression.ZSTD.id() + 1));
    ByteBuffer batch = SimulatedGroup.batch(codec, records);
    long base = transactional ? group.begin(++nextProducerId, batch) : group.append(batch);
    Map<Long, String> written = new HashMap<>();
    for (int i = 0; i < records.length; i++) {
      written.put(base + i, records[i]);
    }
    if (transactional) {
      openTransactions.put(nextProducerId, written);
    } else {
      commit(written);
    }
  }

  private void endTransaction() {
    var transaction =
        random.nextBoolean() ? openTransactions.pollFirstEntry() : openTransactions.pollLastEntry();
    boolean commit = random.nextBoolean();
    group.end(transaction.getKey(), commit);
    if (commit) {
      commit(transaction.getValue());
    }
  }

  private void commit(Map<Long, String> records) {
    committed.putAll(records);
    records.keySet().forEach(offset -> commitMillis.put(offset, group.nowMillis));
  }

  private void check() {
    group.assertEqualReplicas();
    NavigableMap<Long, String> found = new TreeMap<>();
    for (String record : group.records()) {
      String[] parts = record.split(":", 2);
      long offset = Long.parseLong(parts[0]);
      assertThat(parts[1].equals(committed.get(offset))).as("offset %d", offset).isTrue();
      found.put(offset, parts[1]);
    }
    latest()
        .forEach((offset, record) -> {
          if (!found.containsKey(offset)) {
            assertThat(isTombstone(record)).as("offset %d is lost", offset).isTrue();
            assertThat(group.nowMillis - commitMillis.get(offset))
                .isGreaterThanOrEqualTo(TOMBSTONE_MILLIS);
            assertThat(found.values().stream().map(CompactionModelTest::key))
                .as("the keys with a record, after a tombstone was removed")
                .doesNotContain(record);
          }
        });
    assertThat(
            found.headMap(group.progress().cleanOffset()).values().stream()
                .map(CompactionModelTest::key)
                .filter(key -> !key.isEmpty()))
        .doesNotHaveDuplicates();
  }

  /** The readable records that have no key or are the latest of theirs. */
  private NavigableMap<Long, String> latest() {
    NavigableMap<Long, String> latest = new TreeMap<>();
    Map<String, Long> offsets = new HashMap<>();
    committed
        .subMap(group.log().logStartOffset(), group.log().stableOffset())
        .forEach((offset, record) -> {
          latest.put(offset, record);
          Long earlier = key(record).isEmpty() ? null : offsets.put(key(record), offset);
          if (earlier != null) {
            latest.remove(earlier);
          }
        });
    return latest;
  }

  private static String key(String record) {
    return record.split("=", 2)[0];
  }

  private static boolean isTombstone(String record) {
    return !record.isEmpty() && !record.contains("=");
  }
}
