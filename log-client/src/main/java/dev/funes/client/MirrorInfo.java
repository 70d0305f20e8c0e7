package dev.funes.client;

import dev.funes.proto.v1.Mirror;
import dev.funes.proto.v1.MirrorOrigin;
import dev.funes.proto.v1.MirrorReport;
import java.time.Instant;
import java.util.List;

/** A topic that holds a copy of another one, with its copier's latest report. Immutable. */
public final class MirrorInfo {
  private final Mirror message;

  /** Whether a mirror follows its source. */
  public enum State {
    COPYING,
    /** At least one partition cannot be copied. */
    STOPPED,
    /** No copier has reported for a minute. */
    INACTIVE,
    /** A promotion has begun. */
    FENCED,
    /** A state from a newer node. */
    UNKNOWN
  }

  MirrorInfo(Mirror message) {
    this.message = message;
  }

  /** Returns the name of the topic. */
  public String topic() {
    return message.getTopic();
  }

  /** Returns the id of the topic in this cluster. */
  public long topicId() {
    return message.getTopicId();
  }

  /** Describes the source for people. */
  public String source() {
    return message.getOrigin().getSource();
  }

  /** Identifies the source topic. */
  public String sourceId() {
    return message.getOrigin().getSourceId();
  }

  /** Returns the state. */
  public State state() {
    return switch (message.getState()) {
      case MIRROR_STATE_COPYING -> State.COPYING;
      case MIRROR_STATE_STOPPED -> State.STOPPED;
      case MIRROR_STATE_INACTIVE -> State.INACTIVE;
      case MIRROR_STATE_FENCED -> State.FENCED;
      case MIRROR_STATE_UNSPECIFIED, UNRECOGNIZED -> State.UNKNOWN;
    };
  }

  /** Returns how many offsets of the source were not copied yet. */
  public long lag() {
    return message.getReport().getLag();
  }

  /** Returns how many partitions cannot be copied. */
  public int stoppedPartitions() {
    return message.getReport().getStoppedPartitions();
  }

  /** Returns the reasons, for up to five of them. */
  public List<String> errors() {
    return message.getReport().getErrorsList();
  }

  /** Returns the time of the latest report, or else of the creation. */
  public Instant reported() {
    return Instant.ofEpochMilli(message.getReport().getTimeMillis());
  }

  /**
   * Returns the offset from which a partition is mirrored. It is 0 for one that was added later.
   */
  public long startOffset(int partition) {
    MirrorOrigin origin = message.getOrigin();
    return partition < origin.getStartOffsetsCount() ? origin.getStartOffsets(partition) : 0;
  }

  /** Returns a copy for {@link MirrorAdmin#report}, with one error for each stopped partition. */
  public MirrorInfo withProgress(long lag, List<String> errors) {
    return new MirrorInfo(
        message.toBuilder()
            .setReport(
                MirrorReport.newBuilder()
                    .setLag(lag)
                    .setStoppedPartitions(errors.size())
                    .addAllErrors(errors.stream().limit(5).toList()))
            .build());
  }

  MirrorReport report() {
    return message.getReport().toBuilder().setTopic(topic()).setTopicId(topicId()).build();
  }

  @Override
  public String toString() {
    return "MirrorInfo[topic=%s, state=%s, lag=%d, errors=%s]"
        .formatted(topic(), state(), lag(), errors());
  }
}
