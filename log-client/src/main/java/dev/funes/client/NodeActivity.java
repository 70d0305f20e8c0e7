package dev.funes.client;

import com.google.protobuf.TextFormat;
import org.jspecify.annotations.Nullable;

/** The activity of one node. The counts are 0 if it is not reachable. */
public final class NodeActivity {
  private final dev.funes.proto.v1.NodeActivity message;

  NodeActivity(dev.funes.proto.v1.NodeActivity message) {
    this.message = message;
  }

  public int nodeId() {
    return message.getNodeId();
  }

  /** False if the node did not report its activity. */
  public boolean isReachable() {
    return message.getReachable();
  }

  /** The traffic of the node's own clients; null if unknown. */
  public @Nullable ActivityRates rates() {
    return message.hasRates() ? new ActivityRates(message.getRates()) : null;
  }

  /** The open client connections. */
  public int connections() {
    return message.getConnections();
  }

  public int ledRaftGroups() {
    return message.getLedRaftGroups();
  }

  public int ledPartitions() {
    return message.getLedPartitions();
  }

  /** The 99th percentile of the append latency; null without appends. */
  public @Nullable Double produceP99Millis() {
    return message.hasProduceP99Millis() ? message.getProduceP99Millis() : null;
  }

  @Override
  public String toString() {
    return "NodeActivity["
        + TextFormat.printer().emittingSingleLine(true).printToString(message)
        + "]";
  }
}
