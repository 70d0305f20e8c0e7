package dev.funes.broker.routing;

import dev.funes.replication.node.Replica;
import java.util.concurrent.Executor;

/** The components that find topics, leaders and coordinators. Each node has one instance. */
public record Routing(
    Replica replica,
    Barriers barriers,
    Topics topics,
    Leaders leaders,
    GroupRouting groups,
    OffsetLookup offsets,
    FeatureGate features) {
  /** Creates the components. The executor runs the work that follows a read barrier. */
  public static Routing of(Replica replica, Executor executor, int initialFeatureLevel) {
    Barriers barriers = new Barriers(replica, executor);
    Topics topics = new Topics(replica, barriers);
    Leaders leaders = new Leaders(replica);
    FeatureGate features = new FeatureGate(replica, barriers, initialFeatureLevel);
    return new Routing(
        replica,
        barriers,
        topics,
        leaders,
        new GroupRouting(replica, leaders, features),
        new OffsetLookup(replica, topics, leaders, barriers, executor),
        features);
  }
}
