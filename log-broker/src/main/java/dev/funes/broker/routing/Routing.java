package dev.funes.broker.routing;

import dev.funes.replication.node.Replica;
import java.util.concurrent.Executor;

/** The components that find topics, leaders and coordinators. Each node has one instance. */
public record Routing(
    Replica replica,
    ReadBarriers barriers,
    TopicResolver topics,
    LeaderTracker leaders,
    LeaderRouter router,
    MetadataPropagation propagation,
    GroupRouting groups,
    OffsetLookup offsets,
    FeatureGate features) {
  /** Creates the components. The executor runs the work that follows a read barrier. */
  public static Routing of(Replica replica, Executor executor, int initialFeatureLevel) {
    ReadBarriers barriers = new ReadBarriers(replica, executor);
    TopicResolver topics = new TopicResolver(replica, barriers);
    LocalRaftState local = new LocalRaftState.OfReplica(replica);
    LeaderTracker leaders = new LeaderTracker(local);
    LeaderRouter router = new LeaderRouter(local, leaders);
    FeatureGate features = new FeatureGate(replica, barriers, initialFeatureLevel);
    return new Routing(
        replica,
        barriers,
        topics,
        leaders,
        router,
        new MetadataPropagation(local),
        new GroupRouting(replica, leaders, router),
        new OffsetLookup(replica, topics, leaders, router, barriers, executor),
        features);
  }
}
