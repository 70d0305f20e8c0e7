package dev.funes.gateway.commit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.transaction.CoordinatorNode;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.checkpoint.CatchUp;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.EntryReply;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A data Raft group whose log is a list, with the real state machine on every node. A deposed
 * leader keeps its stale state, and accepts proposals until it learns of the election.
 */
final class SimulatedRaftGroup implements AutoCloseable {
  private static final int PROPOSAL_MILLIS_MAX = 5_000;

  /** A command, or a change of the simulated queue. */
  private record Proposal(
      Command command,
      Supplier<Outcome> change,
      SimulatedNode proposer,
      CompletableFuture<Outcome> outcome) {

    void complete(Outcome result) {
      proposer.schedule(0, () -> outcome.complete(result));
    }
  }

  final RaftGroupId id;
  private final SimulatedCluster cluster;
  private final List<Replica> replicas = new ArrayList<>();
  private final List<ByteBuffer> log = new ArrayList<>();

  /** The only replica that can commit; null during an election. */
  private Replica leader;

  SimulatedRaftGroup(SimulatedCluster cluster, RaftGroupId id, Path directory) throws IOException {
    this.cluster = cluster;
    this.id = id;
    for (NodeId node : SimulatedCluster.NODES) {
      replicas.add(new Replica(node, directory.resolve(id.value() + "-" + node.value())));
    }
  }

  Replica on(NodeId node) {
    return replicas.get(SimulatedCluster.NODES.indexOf(node));
  }

  boolean isLedBy(NodeId node) {
    return leader == on(node);
  }

  boolean hasLeader() {
    return leader != null;
  }

  /** The state after all committed entries. */
  DataGroupState committed() {
    leader.catchUp();
    return leader.state;
  }

  /** The entry in flight may have reached a majority, but its leader does not find out. */
  void depose() {
    Replica former = leader;
    leader = null;
    if (former != null) {
      if (former.inFlight != null && cluster.random.nextBoolean()) {
        append(former.inFlight);
        for (Proposal each : former.inFlight) {
          var _ = each.change == null ? null : each.change.get();
        }
      }
      cluster.afterMillis(
          cluster.random.nextInt(3_000),
          () -> {
            if (leader != former) {
              former.stepDown();
            }
          });
    }
  }

  /** The other nodes learn the result a little later. */
  void elect(NodeId node) {
    leader = on(node);
    leader.stepDown();
    leader.catchUp();
    leader.knownLeader = node;
    for (Replica each : replicas) {
      cluster.afterMillis(
          cluster.random.nextInt(500),
          () -> {
            if (isLedBy(node) && !each.leads()) {
              each.knownLeader = node;
            }
          });
    }
  }

  private void append(List<Proposal> entry) {
    List<Command> commands =
        entry.stream().map(Proposal::command).filter(Objects::nonNull).toList();
    log.add(new DataEntry(cluster.time.millis(), commands).encode());
  }

  @Override
  public void close() {
    replicas.forEach(each -> each.state.abandon());
  }

  /** Its state survives a crash of its node. */
  final class Replica implements CoordinatorNode.Group {
    final DataGroupState state;
    NodeId knownLeader;
    private final NodeId node;
    private List<Proposal> queued = new ArrayList<>();
    private List<Proposal> inFlight;
    private int applied;

    private Replica(NodeId node, Path directory) throws IOException {
      this.node = node;
      var disk = new DiskReserve.State(Long.MAX_VALUE, 0, false);
      var context =
          new DataGroupState.Context(
              ReplicaLimits.DEFAULTS.withCheckpoints(Long.MAX_VALUE / 2, Long.MAX_VALUE / 2),
              cluster.time,
              _ -> {},
              (message, _) -> cluster.faults.add(message),
              () -> 2,
              () -> false,
              new CatchUp(1L << 30, (message, _) -> cluster.faults.add(message), () -> disk));
      this.state = DataGroupState.restore(id, directory, context, _ -> {});
    }

    @Override
    public RaftGroupId id() {
      return id;
    }

    @Override
    public boolean leads() {
      return node.equals(knownLeader);
    }

    @Override
    public TransactionRows rows() {
      return new TransactionRows(state.keyed().rows());
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command) {
      return propose(command, null);
    }

    /** Runs the change if its entry is committed. */
    CompletableFuture<Outcome> change(Supplier<Outcome> change) {
      return propose(null, change);
    }

    @Override
    public CompletableFuture<Void> readBarrier() {
      if (leader != this) {
        return CompletableFuture.failedFuture(
            new BrokerException(BrokerErrors.unavailable("the Raft group cannot be read")));
      }
      return CompletableFuture.runAsync(() -> {}, cluster.node(node));
    }

    private CompletableFuture<Outcome> propose(Command command, Supplier<Outcome> change) {
      if (!leads()) {
        return completedFuture(new Outcome.NotLeader(knownLeader, false));
      }
      var proposal = new Proposal(command, change, cluster.node(node), new CompletableFuture<>());
      queued.add(proposal);
      proposal.proposer.execute(this::send);
      return proposal.proposer.completeOnTimeout(
          proposal.outcome,
          new Outcome.UnknownOutcome("no response"),
          TimeUnit.MILLISECONDS.toNanos(PROPOSAL_MILLIS_MAX));
    }

    private void send() {
      if (inFlight == null && !queued.isEmpty()) {
        List<Proposal> entry = queued;
        queued = new ArrayList<>();
        inFlight = entry;
        int millis =
            cluster.fails(0.002)
                ? cluster.random.nextInt(2 * PROPOSAL_MILLIS_MAX)
                : cluster.random.nextInt(10, 40);
        cluster.afterMillis(millis, () -> commit(entry));
        // By chance alone, few faults would hit a decision.
        if (entry.stream()
                .anyMatch(each -> each.command instanceof TransactionCommand.EndTransaction)
            && cluster.fails(0.03)) {
          cluster.reelect(
              SimulatedRaftGroup.this,
              cluster.random.nextBoolean() ? SimulatedCluster.OUTAGE_MILLIS_MAX : 100);
        }
      }
    }

    private void commit(List<Proposal> entry) {
      if (leader == this && entry.equals(inFlight)) {
        inFlight = null;
        append(entry);
        Iterator<Outcome.Applied> outcomes = applyNext().iterator();
        entry.forEach(
            each -> each.complete(each.change == null ? outcomes.next() : each.change.get()));
        cluster.node(node).execute(this::send);
      }
    }

    void stepDown() {
      knownLeader = null;
      if (inFlight != null) {
        inFlight.forEach(each -> each.complete(new Outcome.NotLeader(null, true)));
        inFlight = null;
      }
      queued.forEach(each -> each.complete(new Outcome.NotLeader(null, false)));
      queued = new ArrayList<>();
      if (leader != null && leader != this) {
        knownLeader = leader.node;
      }
    }

    private void catchUp() {
      while (applied < log.size()) {
        applyNext();
      }
    }

    private List<Outcome.Applied> applyNext() {
      try {
        ByteBuffer reply = state.apply(1, applied, log.get(applied).asReadOnlyBuffer());
        applied++;
        return EntryReply.decode(reply).outcomes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
