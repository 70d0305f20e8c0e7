package dev.funes.raft.node;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.GroupStateMachine;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.StageTimes;
import dev.funes.raft.entries.EntryListener;
import dev.funes.raft.ratis.AppliedMark;
import dev.funes.raft.ratis.Candidacy;
import dev.funes.raft.ratis.RatisIds;
import dev.funes.raft.ratis.StateMachineAdapter;
import dev.funes.raft.ratis.SubmissionOutcomes;
import dev.funes.raft.storage.RaftGroupDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops this node's replicas in its Ratis server. Thread-safe. */
final class LocalReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);
  private static final int REMOVAL_MILLIS_MAX = 60_000;

  final Map<RaftGroupId, LocalRaftGroup> groups = new ConcurrentSkipListMap<>();
  final ApplyBacklogs backlogs = new ApplyBacklogs();
  final StageTimes times = new StageTimes();

  private final RaftServer server;
  private final Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters;
  private final RaftSettings settings;
  private final NodeEndpoint endpoint;
  private final String clusterId;
  private final NodeHealth health;
  private final FatalHandler fatal;
  private final Consumer<RaftGroupId> onLeft;
  private final ClientId client = ClientId.randomId();
  private volatile boolean starting;
  private volatile BooleanSupplier holdsData = () -> false;

  /**
   * @param adapters the server finds the state machines here
   */
  LocalReplicas(
      RaftServer server,
      Map<org.apache.ratis.protocol.RaftGroupId, StateMachineAdapter> adapters,
      RaftSettings settings,
      NodeEndpoint endpoint,
      String clusterId,
      NodeHealth health,
      FatalHandler fatal,
      Consumer<RaftGroupId> onLeft) {
    this.server = server;
    this.adapters = adapters;
    this.settings = settings;
    this.endpoint = endpoint;
    this.clusterId = clusterId;
    this.health = health;
    this.fatal = fatal;
    this.onLeft = onLeft;
  }

  void markStarting(boolean isStarting) {
    starting = isStarting;
  }

  void holdDataElectionsWhile(BooleanSupplier condition) {
    holdsData = condition;
  }

  RaftGroupDirectory directory(RaftGroupId id) {
    return RaftGroupDirectory.of(settings, clusterId, id);
  }

  /** See {@link RaftNode#addRaftGroup}. */
  CompletableFuture<Void> add(RaftGroupId id, GroupStateMachine state, List<RaftPeer> initialPeers)
      throws IOException {
    RaftGroupDirectory directory = directory(id);
    AppliedMark applied = new AppliedMark(directory.path());
    Candidacy candidacy =
        new Candidacy(
            () -> starting || (!id.isMetadata() && holdsData.getAsBoolean()),
            settings.electionMillisMax(),
            System::nanoTime);
    StateMachineAdapter adapter =
        new StateMachineAdapter(
            id,
            state,
            applied,
            settings.segmentBytes(),
            times,
            candidacy,
            health,
            fatal,
            () -> left(id));
    org.apache.ratis.protocol.RaftGroupId ratisId = RatisIds.groupId(clusterId, id);
    boolean begun = false;
    try {
      state.foundUpTo(directory.repair(state.latestCheckpoint(), state.isCheckpointCopied()));
      if (adapters.putIfAbsent(ratisId, adapter) != null) {
        throw new IllegalStateException("raft group " + id + " already exists on this node");
      }
      RaftGroup group = RaftGroup.valueOf(ratisId, initialPeers);
      CompletableFuture<Void> added =
          server
              .groupManagementAsync(
                  GroupManagementRequest.newAdd(
                      client, server.getId(), id.value(), group, !directory.exists()))
              .thenAccept(reply -> added(id, ratisId, reply))
              .thenRun(adapter::replay)
              .thenRun(adapter.appendGate()::open)
              .exceptionallyCompose(failure -> notAdded(id, ratisId, adapter, failure));
      begun = true;
      return added;
    } finally {
      if (!begun) {
        adapters.remove(ratisId, adapter);
        close(id, adapter);
      }
    }
  }

  private void added(
      RaftGroupId id, org.apache.ratis.protocol.RaftGroupId ratisId, RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new CompletionException(reply.getException());
    }
    try {
      groups.put(
          id,
          new LocalRaftGroup(
              id,
              server,
              server.getDivision(ratisId),
              client,
              settings.proposalMillisMax(),
              backlogs,
              times));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private void left(RaftGroupId id) {
    LocalRaftGroup local = groups.get(id);
    if (local != null) {
      local.leave();
    }
    onLeft.accept(id);
  }

  private CompletableFuture<Void> notAdded(
      RaftGroupId id,
      org.apache.ratis.protocol.RaftGroupId ratisId,
      StateMachineAdapter adapter,
      Throwable failure) {
    adapters.remove(ratisId, adapter);
    close(id, adapter);
    return CompletableFuture.failedFuture(
        RatisServer.cannotStart(settings, endpoint, "raft group " + id, failure));
  }

  /** See {@link RaftNode#removeRaftGroup}. */
  void remove(RaftGroupId id) throws IOException {
    org.apache.ratis.protocol.RaftGroupId ratisId = RatisIds.groupId(clusterId, id);
    groups.remove(id);
    StateMachineAdapter adapter = adapters.remove(ratisId);
    if (adapter == null) {
      return;
    }
    adapter.appendGate().close();
    try {
      RaftClientReply reply =
          server
              .groupManagementAsync(
                  GroupManagementRequest.newRemove(
                      client, server.getId(), id.value(), ratisId, false, false))
              .orTimeout(REMOVAL_MILLIS_MAX, TimeUnit.MILLISECONDS)
              .join();
      if (!reply.isSuccess()) {
        throw new IOException("raft group " + id + " failed to stop", reply.getException());
      }
    } catch (CompletionException e) {
      throw new IOException(
          "raft group " + id + " failed to stop", SubmissionOutcomes.unwrapped(e));
    } finally {
      close(id, adapter);
    }
  }

  /** Stops the server and then the listener for entries, and closes all state machines. */
  void close(EntryListener entries) {
    adapters.values().forEach(adapter -> adapter.appendGate().close());
    RatisServer.close(server);
    RatisServer.close(entries);
    // Ratis does not close the state machine of a group that never started.
    adapters.values().forEach(adapter -> close(adapter.group(), adapter));
  }

  private static void close(RaftGroupId group, StateMachineAdapter adapter) {
    try {
      adapter.close();
    } catch (IOException | RuntimeException e) {
      LOG.warn("failed to close the state machine of raft group {}", group, e);
    }
  }
}
