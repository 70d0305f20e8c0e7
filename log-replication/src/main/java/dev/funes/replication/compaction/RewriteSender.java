package dev.funes.replication.compaction;

import dev.funes.replication.command.CompactionCommand.RewriteChunk;
import dev.funes.replication.command.CompactionCommand.SwapSegments;
import dev.funes.replication.command.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Replicates a rewritten segment. */
final class RewriteSender {
  /** Small, because an append that arrives just after a chunk waits for its fsync. */
  private static final int CHUNK_BYTES = 128 << 10;

  private static final int CHUNKS_IN_FLIGHT_MAX = 8;

  private RewriteSender() {}

  /**
   * Returns once the swap is applied on this node.
   *
   * @throws PassStopped at the first rejection; the rewrite may still be open then
   */
  static void send(PassHost host, RewriteFile file, SwapSegments swap) throws IOException {
    Queue<CompletableFuture<Outcome>> inFlight = new ArrayDeque<>();
    int position = 0;
    while (position < file.sizeBytes()) {
      if (inFlight.size() == CHUNKS_IN_FLIGHT_MAX) {
        requireDone(inFlight.remove());
      }
      host.requireDiskSpace(file.sizeBytes() - position);
      ByteBuffer bytes = file.read(position, CHUNK_BYTES);
      inFlight.add(
          host.propose(new RewriteChunk(swap.partition(), swap.fromOffset(), position, bytes)));
      position += bytes.remaining();
    }
    // The swap has no lane in the command queue, so it would overtake queued chunks.
    inFlight.forEach(RewriteSender::requireDone);
    requireDone(host.propose(swap));
  }

  /** Waits for the outcome of a proposal, which has a time limit of its own. */
  static void requireDone(CompletableFuture<Outcome> proposal) {
    switch (proposal.join()) {
      case Outcome.Done _ -> {}
      case Outcome.NotLeader _ -> throw PassStopped.cancelled("leadership has moved");
      case Outcome.UnknownPartition _ -> throw PassStopped.cancelled("the topic was deleted");
      case Outcome.Invalid(String why) -> throw PassStopped.failed(why);
      case Outcome.UnknownOutcome(String why) -> throw PassStopped.failed(why);
      default -> throw PassStopped.failed("the Raft group is overloaded");
    }
  }
}
