package dev.funes.replication.apply;

import static dev.funes.replication.apply.SlotCommands.plain;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PartitionId;
import dev.funes.log.SegmentInfo;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.Command.PutPartition;
import dev.funes.replication.command.CompactionCommand.Expected;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.command.TestSwaps;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Direct and small appends race swaps. An append between the plan and the swap of the last segment
 * makes every replica split that segment.
 */
class DirectSwapsTest {
  private static final PartitionId P = new PartitionId(1, 0);
  private static final String LARGE = "x".repeat(60_000);

  private record Sent(Command command, String value) {}

  private final Queue<Command> rewrite = new ArrayDeque<>();
  private final Queue<Sent> inFlight = new ArrayDeque<>();
  private final NavigableMap<Long, String> expected = new TreeMap<>();
  private DirectPair pair;
  private int plannedSwaps;
  private int appliedSwaps;

  @Test
  void noAppendIsRejectedOrOverwritten(@TempDir Path directory) throws IOException {
    Random random = new Random(1);
    try (DirectPair opened = new DirectPair(directory, 1_000)) {
      pair = opened;
      pair.submit(new PutPartition(P, "prices", TestCommands.SMALL));
      pair.applyAll();
      for (int step = 0; step < 400; step++) {
        switch (random.nextInt(20)) {
          case 0, 1, 2 -> append(step + LARGE);
          case 3, 4 -> append(String.valueOf(step));
          case 5, 6, 7 -> continueRewrite(random);
          case 8 -> pair.catchUp();
          case 9 -> pair.follower.finishCheckpoints();
          case 10 -> {
            if (random.nextInt(4) == 0) {
              pair.crashFollower();
            }
          }
          case 11 -> assertEqualReplicas();
          default -> applyOne();
        }
      }
      while (!inFlight.isEmpty()) {
        applyOne();
      }
      pair.crashFollower();
      assertEqualReplicas();
      assertThat(appliedSwaps).isGreaterThan(5);
    }
  }

  private void append(String value) {
    submit(plain(P, value), value);
  }

  private void submit(Command command, String value) {
    pair.submit(command);
    inFlight.add(new Sent(command, value));
  }

  private void continueRewrite(Random random) {
    List<SegmentInfo> segments = pair.leader.log(P).segments();
    if (!rewrite.isEmpty()) {
      submit(rewrite.remove(), "");
    } else if (plannedSwaps == appliedSwaps && !segments.isEmpty()) {
      boolean reachesEnd = segments.size() == 1 || random.nextInt(4) > 0;
      int last = segments.size() - (reachesEnd ? 1 : 2);
      long from = segments.get(random.nextInt(last + 1)).baseOffset();
      long to = segments.get(last).nextOffset();
      rewrite.addAll(TestSwaps.emptying(P, from, to, new Expected(plannedSwaps++, 0, reachesEnd)));
    }
  }

  private void applyOne() throws IOException {
    Sent sent = inFlight.poll();
    if (sent == null) {
      return;
    }
    Outcome outcome = pair.applyOnLeader().getFirst();
    if (outcome instanceof Outcome.Appended appended) {
      expected.put(appended.baseOffset(), sent.value);
      return;
    }
    assertThat(outcome).isEqualTo(new Outcome.Done());
    if (sent.command instanceof SwapSegments swap) {
      expected.subMap(swap.fromOffset(), swap.toOffset()).clear();
      appliedSwaps++;
      pair.leader.finishCheckpoints();
    }
  }

  private void assertEqualReplicas() throws IOException {
    pair.catchUp();
    assertThat(StateHarness.values(pair.leader.log(P)))
        .containsExactlyElementsOf(expected.values());
    assertThat(pair.follower.fingerprint()).isEqualTo(pair.leader.fingerprint());
    assertThat(pair.leader.fatal).isEmpty();
    assertThat(pair.follower.fatal).isEmpty();
  }
}
