package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The state machine to which a Raft group applies its committed entries.
 *
 * <p>Only the group's apply thread calls {@link #apply}, {@link #advance}, {@link #takeCheckpoint},
 * {@link #reopen} and {@link #close}. Any thread may call {@link #latestCheckpoint}, {@link
 * #purgeBound} and {@link #leadershipChanged}.
 *
 * <p>At startup, apply resumes at the entry after {@link #latestCheckpoint}, so the state must
 * match that checkpoint exactly.
 */
public interface GroupStateMachine extends AutoCloseable {

  /**
   * Applies a committed command and returns the response for its submitter. Must be deterministic
   * and accept any input: an invalid command yields a response, never an exception.
   *
   * @param command read-only, and valid only during the call
   * @throws IOException if a write fails. The node then stops, because it would diverge from the
   *     other replicas
   */
  ByteBuffer apply(long term, long index, ByteBuffer command) throws IOException;

  /** Returns the store for command data that is kept outside the Raft log. Called once. */
  default EntryData data() {
    return EntryData.NONE;
  }

  /**
   * Reports the last index in the Raft log at startup. Replay is complete when that index has been
   * applied. Called once, before the first {@link #apply}.
   */
  default void foundUpTo(long lastIndex) {}

  /** Skips an entry that has no command, such as a Raft configuration change. */
  void advance(long term, long index);

  /**
   * Returns the newest durable checkpoint, after which apply resumes on a restart, or {@link
   * TermIndexed#NONE}. Called for every request from the leader, so it must be one volatile read.
   */
  TermIndexed latestCheckpoint();

  /**
   * Starts or takes a checkpoint if one is due, without blocking the apply thread for long. Called
   * periodically and after {@link dev.funes.raft.node.RaftNode#triggerCheckpoint}, unless {@link
   * #latestCheckpoint} already covers all applied entries.
   *
   * @throws IOException if a write fails, which stops the node
   */
  void takeCheckpoint() throws IOException;

  /**
   * Returns the last entry that may be purged from the Raft log, or {@link TermIndexed#NONE}. It
   * never exceeds {@link #latestCheckpoint} and often trails it, so that a node that was down can
   * catch up from the log.
   *
   * <p>Polled even for an idle group, because retention depends on time and free disk space. Must
   * be thread-safe and fast.
   */
  TermIndexed purgeBound();

  /**
   * Reports a leadership change. Calls alternate between true and false. They come from any thread,
   * so the method must be fast.
   *
   * @param leader true if this node leads and has applied all entries of earlier terms, so that it
   *     can accept commands
   */
  void leadershipChanged(boolean leader);

  /**
   * Starts copying the leader's checkpoint, because this replica needs entries that the leader has
   * purged. The copy has no effect until {@link #reopen}. A new call replaces a copy in progress.
   * Must be thread-safe and fast.
   *
   * @param firstIndex the first index in the leader's Raft log
   * @return the checkpoint that {@link #reopen} will open, or null if the leader has no usable one.
   *     If the future fails, Ratis retries.
   */
  default CompletableFuture<@Nullable TermIndexed> fetchCheckpoint(NodeId leader, long firstIndex) {
    return CompletableFuture.failedFuture(
        new IOException(
            "this state machine does not support copying a checkpoint from another node"));
  }

  /**
   * Reports a new leader. A checkpoint fetch from any other node should then fail promptly, because
   * Ratis ignores the result of a former leader's request. Must be thread-safe and fast.
   */
  default void leaderChanged(NodeId leader) {}

  /**
   * Resets the state to the fetched checkpoint, or to the newest local one. The apply thread calls
   * it after {@link #fetchCheckpoint}.
   *
   * @throws IOException if that fails, which stops the node
   */
  default void reopen() throws IOException {}

  /**
   * Returns true if the newest checkpoint came from another node, in which case the local Raft log
   * may end before it.
   */
  default boolean isCheckpointCopied() {
    return false;
  }

  /** Called once, after the last call of {@link #apply}. */
  @Override
  void close() throws IOException;
}
