package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.entries.EntryListener;
import dev.funes.raft.paths.PathEcho;
import dev.funes.raft.ratis.EarlyCheckpoints;
import dev.funes.raft.ratis.PeerConnections;
import dev.funes.raft.ratis.RaftIdentities;
import dev.funes.raft.ratis.RaftPort;
import dev.funes.raft.ratis.RatisChannels;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.RatisSettings;
import dev.funes.raft.ratis.StateMachineAdapter;
import dev.funes.raft.ratis.SubmissionOutcomes;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds and closes a Ratis server. */
final class RatisServer {

  private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);

  private RatisServer() {}

  static RaftServer build(
      RaftProperties properties,
      RaftSettings settings,
      NodeId self,
      Supplier<Placement> placements,
      Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters,
      LeaderLoss leaderLoss,
      EntryListener entries,
      PathEcho echo)
      throws IOException {
    // On construction, Ratis adds every group in its directory, but without peers. A group that has
    // not written its configuration yet could then never elect a leader. So the server starts with
    // an empty directory, and the groups are added later with their peers.
    RatisSettings.storageDirectory(properties, settings.directory().resolve("none"));
    // Makes Ratis throw instead of calling System.exit if its port is in use.
    ExitUtils.disableSystemExit();
    Parameters parameters = new Parameters();
    AtomicReference<@Nullable RaftServer> built = new AtomicReference<>();
    var connections =
        new PeerConnections(leaderLoss::connectionEnded, new EarlyCheckpoints(built::get), entries);
    RaftIdentities identities =
        settings.identity() == null ? null : new RaftIdentities(settings.identity());
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        identities == null
            ? connections
            : (builder, types) -> connections.customize(builder, types).intercept(identities));
    RaftPort.configure(parameters, settings.tls(), echo);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(RatisIds.peerId(self))
            .setStateMachineRegistry(id -> {
              StateMachineAdapter adapter = adapters.get(id);
              if (adapter == null) {
                throw new IllegalStateException("expected a raft group of ours, was " + id);
              }
              return adapter;
            })
            .setProperties(properties)
            .setParameters(parameters)
            .build();
    built.set(server);
    if (identities != null) {
      RatisChannels.install(server, identities, placements);
    }
    RatisSettings.storageDirectory(properties, settings.directory());
    return server;
  }

  static void close(@Nullable Closeable server) {
    if (server != null) {
      try {
        server.close();
      } catch (IOException | RuntimeException e) {
        LOG.warn("failed to close the raft groups", e);
      }
    }
  }

  /** Returns a startup error that names the node, its address, its directory and the root cause. */
  static IOException cannotStart(
      RaftSettings settings, NodeEndpoint endpoint, String what, Throwable failure) {
    Throwable cause = SubmissionOutcomes.unwrapped(failure);
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return new IOException(
        "node %s cannot start %s on %s with %s: %s"
            .formatted(
                endpoint.id(),
                what,
                endpoint.raftAddress(),
                settings.directory(),
                SubmissionOutcomes.text(root)),
        cause);
  }
}
