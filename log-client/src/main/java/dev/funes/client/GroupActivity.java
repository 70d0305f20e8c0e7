package dev.funes.client;

import com.google.protobuf.TextFormat;
import java.util.List;

/** The state and the lag of one consumer group. */
public final class GroupActivity {
  private final dev.funes.proto.v1.GroupActivity message;

  GroupActivity(dev.funes.proto.v1.GroupActivity message) {
    this.message = message;
  }

  public String group() {
    return message.getGroup();
  }

  public GroupState state() {
    return FromGroupProto.state(message.getState());
  }

  public int memberCount() {
    return message.getMemberCount();
  }

  /** The lag on each topic with a committed offset that the principal may describe, by name. */
  public List<TopicLag> topics() {
    return message.getTopicsList().stream().map(TopicLag::new).toList();
  }

  @Override
  public String toString() {
    return "GroupActivity["
        + TextFormat.printer().emittingSingleLine(true).printToString(message)
        + "]";
  }
}
