package dev.funes.broker.cluster;

import dev.funes.concurrent.Scheduler;

/** Periodically checks this node's registration and the placement of Raft groups. */
final class ClusterWatch {
  private static final int CHECK_MILLIS = 500;

  private ClusterWatch() {}

  static void start(Scheduler timer, NodeRegistration registration, PlacementDriver driver) {
    timer.every("register the node", CHECK_MILLIS, registration::check);
    timer.every("drive placement", CHECK_MILLIS, driver::check);
  }
}
