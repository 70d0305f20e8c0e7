package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosNode;

/** Notifies the workload of nodes that join or leave. */
public interface MembershipListener {
  void joined(ChaosNode node);

  void left(int nodeId);
}
