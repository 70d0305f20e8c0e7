package dev.funes.client;

import com.google.protobuf.TextFormat;
import dev.funes.proto.v1.GetActivityResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One sample of the rates and the lag of the cluster. */
public final class Activity {
  private final GetActivityResponse message;

  Activity(GetActivityResponse message) {
    this.message = message;
  }

  /**
   * When the sample was taken, in milliseconds since the epoch; 0 if the node has only just
   * started.
   */
  public long timeMillis() {
    return message.getTimeMillis();
  }

  /** The traffic of the whole cluster; null without DESCRIBE on the cluster. */
  public @Nullable ActivityRates rates() {
    return message.hasRates() ? new ActivityRates(message.getRates()) : null;
  }

  /** True if all rates lack the traffic of a node that may be serving clients. */
  public boolean areRatesPartial() {
    return message.getRatesPartial();
  }

  /**
   * The 99th percentile of the append latency; null without appends, or without DESCRIBE on the
   * cluster.
   */
  public @Nullable Double produceP99Millis() {
    return message.hasProduceP99Millis() ? message.getProduceP99Millis() : null;
  }

  /** The nodes by id; empty without DESCRIBE on the cluster. */
  public List<NodeActivity> nodes() {
    return message.getNodesList().stream().map(NodeActivity::new).toList();
  }

  /** The topics that the principal may describe, by name. */
  public List<TopicActivity> topics() {
    return message.getTopicsList().stream().map(TopicActivity::new).toList();
  }

  /** The consumer groups that the principal may describe, by name. */
  public List<GroupActivity> groups() {
    return message.getGroupsList().stream().map(GroupActivity::new).toList();
  }

  @Override
  public String toString() {
    return "Activity[" + TextFormat.printer().emittingSingleLine(true).printToString(message) + "]";
  }
}
