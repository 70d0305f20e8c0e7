package dev.funes.gateway.session;

import static dev.funes.gateway.session.TestSession.eventually;
import static dev.funes.gateway.session.TestSession.message;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Broker;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.cluster.RaftGroupId;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.NodeContexts;
import dev.funes.gateway.SessionSpec;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.publish.MessageDispatcher;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.proto.v1.StoredSession;
import dev.funes.server.testing.FunesCluster;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Builds sessions, and plays the part of other nodes. */
final class SessionFixtures {
  private SessionFixtures() {}

  /** Changes a session's head without telling its connection. */
  static void fence(SessionRows rows, String name) {
    eventually(() -> {
      StoredSession head = rows.read(name).join().orElseThrow().head();
      return rows.change(name, head, head.toBuilder().setSequence(-1).build(), List.of()).join();
    });
  }

  /** A sweeper for which a node is gone as soon as it does not respond. */
  static SessionSweeper sweeper(
      FunesCluster cluster, int node, Map<String, ConnectedTopicSession> held) {
    ListenerContext parts = NodeContexts.of(cluster, node);
    Broker broker = parts.broker();
    RequestContext own = NodeContexts.anonymous(broker);
    var routes = new RoutingTable(broker.catalog());
    var dispatcher =
        new MessageDispatcher(parts, _ -> own, routes, new DefinitionWriter(broker, routes));
    Counter unused = new SimpleMeterRegistry().counter("unused");
    var wills =
        new WillMessages(
            host -> dispatcher.open(new GatewayCaller(broker, own, host), 0),
            routes,
            parts.clock(),
            unused,
            unused);
    var departures =
        new SessionDepartures(new SessionRows(broker.rows()), wills, parts.clock(), unused);
    return new SessionSweeper(broker, own, node, departures, held, 0);
  }

  static int leaderOfTopic(FunesCluster cluster) {
    var replica = cluster.node(1).replica();
    RaftGroupId group =
        replica.placement().raftGroupOf(replica.view().topic("exchange.amq.topic").partition(0));
    return await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> replica.leader(group), Objects::nonNull)
        .value();
  }

  static Optional<SessionSpec.Will> will(String key, String value, Duration delay) {
    return Optional.of(
        new SessionSpec.Will(message(key, value, 1, false), delay, Optional.empty()));
  }

  static SessionSpec spec(
      String name, boolean clean, Duration expiry, Optional<SessionSpec.Will> will) {
    return new SessionSpec(name, SessionSpec.Dialect.MQTT, clean, expiry, 20, will);
  }
}
