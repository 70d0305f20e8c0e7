package dev.funes.replication.apply;

import dev.funes.raft.SubmissionOutcome;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.propose.DirectAppends;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A leader that proposes through {@link DirectAppends}, and a follower. Both write direct batches
 * as soon as they are submitted, and apply entries only when the test says so.
 */
final class DirectPair implements AutoCloseable {
  private static final long TERM = 1;
  private static final long CHECKPOINT_BYTES = 1 << 20;

  private record Logged(ByteBuffer command, CompletableFuture<SubmissionOutcome> response) {}

  final StateHarness leader;
  final StateHarness follower;
  private final DirectAppends direct;
  private final List<Logged> raftLog = new ArrayList<>();
  private int leaderApplied;
  private int followerApplied;
  private int directEntries;

  DirectPair(Path directory, int directBytesMin) throws IOException {
    leader = new StateHarness(directory.resolve("leader"), CHECKPOINT_BYTES);
    follower = new StateHarness(directory.resolve("follower"), CHECKPOINT_BYTES);
    direct =
        new DirectAppends(
            id -> leader.state.partitions().partition(id),
            close -> leader.state.slots().writesMarker(close),
            () -> TERM,
            id -> leader.state.moves().epochShift(id),
            this::append,
            directBytesMin);
  }

  /** Returns true if the entry has direct batches. */
  boolean submit(Command... commands) {
    int before = directEntries;
    var _ = direct.submit(new DataEntry(raftLog.size(), List.of(commands)));
    return directEntries > before;
  }

  int inFlight() {
    return raftLog.size() - leaderApplied;
  }

  List<Applied> applyOnLeader() throws IOException {
    Logged logged = raftLog.get(leaderApplied);
    ByteBuffer reply = leader.state.apply(TERM, leaderApplied++, logged.command.slice());
    logged.response.complete(new SubmissionOutcome.Committed(reply.duplicate()));
    return EntryReply.decode(reply).outcomes();
  }

  /** Applies on the follower what the leader has applied. */
  void catchUp() throws IOException {
    for (; followerApplied < leaderApplied; followerApplied++) {
      follower.state.apply(TERM, followerApplied, raftLog.get(followerApplied).command.slice());
    }
  }

  void applyAll() throws IOException {
    while (inFlight() > 0) {
      applyOnLeader();
    }
    catchUp();
  }

  void crashFollower() throws IOException {
    follower.crash();
    follower.state.foundUpTo(raftLog.size() - 1);
    followerApplied = follower.resumesAt();
  }

  @Override
  public void close() {
    leader.abandon();
    follower.abandon();
  }

  private CompletableFuture<SubmissionOutcome> append(ByteBuffer command, List<ByteBuffer> data) {
    if (!data.isEmpty()) {
      directEntries++;
      try {
        for (StateHarness replica : List.of(leader, follower)) {
          List<ByteBuffer> copy = data.stream().map(ByteBuffer::asReadOnlyBuffer).toList();
          replica.state.data().write(TERM, raftLog.size(), command.slice(), copy);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    Logged logged = new Logged(command.asReadOnlyBuffer(), new CompletableFuture<>());
    raftLog.add(logged);
    return logged.response;
  }
}
