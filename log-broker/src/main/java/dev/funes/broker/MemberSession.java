package dev.funes.broker;

import dev.funes.broker.group.coordinator.FullAssignment;
import dev.funes.proto.v1.JoinGroup;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one consumer group member on its coordinator. The listener passes one request at a
 * time, and reads the next after {@link Sink#readNext}. Commits are stored in the order of the
 * calls.
 */
public interface MemberSession {
  /**
   * The listener's side. Any thread may call it, and it must not block. The stream ends with one of
   * {@link #removed}, {@link #failed} and {@link #completed}.
   */
  interface Sink {
    void joined(String memberId, int heartbeatMillis);

    /** Reports all partitions of the member, whenever they change. */
    void assigned(FullAssignment assigned);

    void heartbeat(long generation);

    /** Reports the outcome of a commit; the error is null on success. */
    void committed(long correlationId, @Nullable BrokerError error);

    /** The session accepts another request. */
    void readNext();

    /** The coordinator has removed the member from its group. */
    void removed(BrokerError reason);

    void failed(BrokerError error);

    void completed();
  }

  /** Joins a group, or changes the subscription of a member that has joined. */
  void join(JoinGroup request);

  void heartbeat();

  /** Gives up revoked partitions, after earlier commits. */
  void release(Set<FullAssignment.Revoked> partitions);

  void commit(long correlationId, long generation, List<OffsetCommit> offsets);

  /** Leaves the group, after earlier commits. */
  void leave();

  /** Fails the stream because the listener could not decode a request. */
  void reject(BrokerError error);

  /** The client sends no more requests. The stream ends after earlier commits. */
  void finish();

  /** The connection was lost. The member keeps its partitions until its session times out. */
  void disconnect();
}
