package dev.funes.replication.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.Seed;
import dev.funes.replication.apply.ModelTransactions.Message;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.TestCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link ModelTransactions} against a leader and a follower that crashes. */
class SlotModelTest {
  private static final int STEPS = 3_000;
  private static final int IN_FLIGHT_MAX = 3;
  private static final List<PartitionId> PARTITIONS =
      List.of(new PartitionId(1, 0), new PartitionId(1, 1));

  /** What a reader saw when it was woken, which may be in the middle of an entry. */
  private record Read(PartitionId id, long from, long to, List<String> values) {}

  private final Random random = Seed.random("SlotModelTest");
  private final ModelTransactions model = new ModelTransactions(random, PARTITIONS);
  private final Queue<List<Message>> inFlight = new ArrayDeque<>();
  private final Map<PartitionId, Long> positions = new HashMap<>();
  private final List<Read> reads = new ArrayList<>();
  private DirectPair pair;
  private int directEntries;

  @BeforeEach
  void createPartitions(@TempDir Path directory) throws IOException {
    pair = new DirectPair(directory, 1_000);
    for (PartitionId id : PARTITIONS) {
      pair.submit(new Command.PutPartition(id, "orders", TestCommands.SMALL));
      pair.applyAll();
      pair.leader.log(id).addListener(() -> read(id));
    }
  }

  @AfterEach
  void close() {
    pair.close();
  }

  @Test
  void readersSeeExactlyTheCommittedRecordsAndNothingHangs() throws IOException {
    for (int step = 1; step <= STEPS; step++) {
      if (step % (STEPS / 6) == 0) {
        pair.crashFollower();
      }
      switch (random.nextInt(100)) {
        case 0 -> pair.follower.finishCheckpoints();
        case 1 -> trim();
        case 2, 3, 4 -> compareFollower();
        default -> submitOrApply();
      }
    }
    submit(model.finish());
    while (!inFlight.isEmpty()) {
      apply();
    }

    compareFollower();
    assertThat(pair.follower.fingerprint()).isEqualTo(pair.leader.fingerprint());
    for (PartitionId id : PARTITIONS) {
      PartitionLog log = pair.leader.log(id);
      assertThat(pair.leader.state.slots().open(id)).isEmpty();
      assertThat(log.stableOffset()).isEqualTo(log.endOffset()).isGreaterThan(STEPS / 20);
    }
    assertThat(directEntries).isPositive();
  }

  private void submitOrApply() throws IOException {
    if (inFlight.isEmpty() || (inFlight.size() < IN_FLIGHT_MAX && random.nextBoolean())) {
      submit(Stream.generate(model::next).limit(1 + random.nextInt(4)).toList());
    } else {
      apply();
    }
  }

  private void trim() {
    PartitionId id = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
    long offset = Math.max(0, pair.leader.log(id).endOffset() - random.nextInt(60));
    submit(List.of(new Message(new Command.TrimBefore(id, offset), null, "")));
  }

  private void submit(List<Message> messages) {
    inFlight.add(messages);
    if (pair.submit(messages.stream().map(Message::command).toArray(Command[]::new))) {
      directEntries++;
    }
  }

  private void apply() throws IOException {
    List<Message> messages = inFlight.remove();
    List<Applied> outcomes = pair.applyOnLeader();
    for (int i = 0; i < messages.size(); i++) {
      model.applied(messages.get(i), outcomes.get(i));
    }
    for (Read read : reads) {
      assertThat(read.values).isEqualTo(model.committed(read.id, read.from, read.to));
    }
    reads.clear();
    PARTITIONS.forEach(id -> assertStableOffset(pair.leader.log(id), id));
  }

  private void read(PartitionId id) {
    PartitionLog log = pair.leader.log(id);
    long from = Math.max(log.logStartOffset(), positions.getOrDefault(id, 0L));
    long to = log.stableOffset();
    assertThat(to).as("the stable offset never decreases").isGreaterThanOrEqualTo(from);
    reads.add(new Read(id, from, to, CommittedReads.between(pair.leader, id, from, to)));
    positions.put(id, to);
  }

  private void compareFollower() throws IOException {
    pair.catchUp();
    for (PartitionId id : PARTITIONS) {
      PartitionLog log = pair.follower.log(id);
      assertStableOffset(log, id);
      long from = random.nextLong(log.logStartOffset(), log.stableOffset() + 1);
      long to = random.nextLong(from, log.stableOffset() + 1);
      assertThat(CommittedReads.between(pair.follower, id, from, to))
          .isEqualTo(model.committed(id, from, to));
    }
  }

  private void assertStableOffset(PartitionLog log, PartitionId id) {
    assertThat(log.stableOffset())
        .isEqualTo(model.stableOffset(id, log.logStartOffset(), log.endOffset()));
  }
}
