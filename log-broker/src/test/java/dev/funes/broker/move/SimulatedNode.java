package dev.funes.broker.move;

import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Pacer;
import dev.funes.log.PartitionLog;
import dev.funes.replication.apply.DataGroupState;
import dev.funes.replication.apply.MoveState;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MoveCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.metadata.MoveMetadataCommand;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A node of a {@link SimulatedCluster}, which learns of metadata and elections only later. */
final class SimulatedNode implements MoveNode {
  private final SimulatedCluster cluster;
  private final int number;
  private final Map<RaftGroupId, LocalGroup> groups = new HashMap<>();
  private ClusterView view;
  private Catalog catalog;

  SimulatedNode(SimulatedCluster cluster, int number) {
    this.cluster = cluster;
    this.number = number;
    cluster.placement().dataRaftGroups().forEach(id -> groups.put(id, new LocalGroup(id)));
    learnMetadata();
    learnLeaders();
  }

  void learnMetadata() {
    view = cluster.metadata.view();
    catalog = cluster.catalog;
  }

  void learnLeaders() {
    groups.values().forEach(LocalGroup::learnLeader);
  }

  @Override
  public Group group(RaftGroupId id) {
    return groups.get(id);
  }

  @Override
  public Placement placement() {
    return view.placement();
  }

  @Override
  public Catalog catalog() {
    return catalog;
  }

  @Override
  public ClusterView syncedView() {
    learnMetadata();
    ClusterView synced = view;
    return cluster.call(() -> synced).orElseThrow(SimulatedNode::timeout);
  }

  @Override
  public void decide(MoveMetadataCommand command) {
    var outcome = cluster.call(() -> cluster.metadata.apply(command));
    cluster.maybeRepeat(() -> cluster.metadata.apply(command));
    OutcomeMapping.requireDone(placement(), outcome.orElseThrow(SimulatedNode::timeout));
  }

  @Override
  public long apply(RaftGroupId id, MoveCommand step, long plannedBytes, int millisMax) {
    SimulatedGroup group = cluster.group(id);
    // The segment that holds the step's bytes may be gone when it arrives.
    Command sent = DataEntry.decode(new DataEntry(0, List.of(step)).encode()).commands().getFirst();
    var outcome = cluster.call(() -> group.apply(sent));
    cluster.maybeRepeat(() -> {
      if (mayRepeat(step, group)) {
        group.apply(sent);
      }
    });
    return switch (outcome.orElseThrow(SimulatedNode::timeout)) {
      case Outcome.Done _ -> 0;
      case Outcome.Appended(long offset, _) -> offset;
      case Outcome other -> throw MoveCalls.failure(other.toString());
    };
  }

  /** Only rows rely on {@link MoveNode#apply} not repeating them, and only within their attempt. */
  private static boolean mayRepeat(MoveCommand step, SimulatedGroup group) {
    MoveState state = group.state.moves().of(step.partition());
    return !(step instanceof MoveCommand.CopyRows)
        || state.role() != MoveState.Role.COPY
        || state.attempt() != step.attempt();
  }

  @Override
  public void suspect(PartitionId partition, PartitionLog log, long offset) {
    throw new AssertionError(partition + " is corrupt at offset " + offset);
  }

  @Override
  public long defaultBytesPerSecond() {
    return Pacer.NO_LIMIT;
  }

  @Override
  public long reserve(long bytes, long bytesPerSecond) {
    return bytesPerSecond == Pacer.NO_LIMIT ? 0 : TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
  }

  @Override
  public long nanoTime() {
    return TimeUnit.MILLISECONDS.toNanos(cluster.nowMillis);
  }

  @Override
  public void sleepMillis(long millis) {
    cluster.nowMillis += millis;
    cluster.meanwhile.run();
  }

  private static BrokerException timeout() {
    return MoveCalls.failure("timed out");
  }

  private final class LocalGroup implements Group {
    private final RaftGroupId id;
    private final SimulatedGroup group;
    private int ledTerm;

    LocalGroup(RaftGroupId id) {
      this.id = id;
      this.group = cluster.group(id);
    }

    void learnLeader() {
      ledTerm = group.leader == number ? group.term : -1;
    }

    @Override
    public RaftGroupId id() {
      return id;
    }

    @Override
    public DataGroupState state() {
      return group.state;
    }

    @Override
    public boolean leads() {
      return ledTerm > 0;
    }

    @Override
    public int leadership() {
      return ledTerm;
    }

    @Override
    public long readyTerm() {
      return ledTerm;
    }

    @Override
    public CompletableFuture<Outcome> propose(MoveCommand step) {
      int term = ledTerm;
      Supplier<Outcome> commit =
          () -> term == group.term ? group.apply(step) : new Outcome.NotLeader(null, false);
      Outcome outcome = cluster.call(commit).orElse(new Outcome.UnknownOutcome("timed out"));
      cluster.maybeRepeat(() -> group.apply(step));
      return CompletableFuture.completedFuture(outcome);
    }
  }
}
