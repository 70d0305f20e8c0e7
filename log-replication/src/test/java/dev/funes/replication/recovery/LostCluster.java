package dev.funes.replication.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.record.RecordBatch;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TestCommands;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.replication.command.TransactionOutcome;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs transactions against the states of three Raft groups, and keeps their Raft logs. */
final class LostCluster implements AutoCloseable {
  static final Topic TOPIC =
      new Topic("t", 1, 3, new LogSettings(LogSettings.SEGMENT_BYTES_MIN, 60_000, -1, -1));
  static final long QUEUE_ID = 7;
  static final Placement PLACEMENT =
      Placement.of("c", List.of(new NodeEndpoint(new NodeId(1), "h", 7070, 7080)));
  static final ClusterView VIEW = ClusterView.empty(PLACEMENT).with(TOPIC);
  static final Catalog CATALOG =
      Catalog.EMPTY.with(
          new CatalogEntry(
              CatalogKind.QUEUE.key("q"), QUEUE_ID, 1, 1, false, List.of(), new byte[0]));

  /** The term in which {@link StateHarness} applies entries. */
  static final long TERM = 3;

  final Map<RaftGroupId, List<ByteBuffer>> logs = new TreeMap<>();
  private final Map<RaftGroupId, StateHarness> states = new HashMap<>();
  private long nowMillis = System.currentTimeMillis() - 600_000;

  /** A transaction, and where its decision is in the Raft logs. */
  static final class Run {
    final List<Participant> participants;
    final boolean commits;
    final Map<Participant, Integer> closedAt = new HashMap<>();
    int decidedAt;
    long number;
    String value = "";

    private Run(List<Participant> participants, boolean commits) {
      this.participants = participants;
      this.commits = commits;
    }
  }

  LostCluster(Path directory) throws IOException {
    for (RaftGroupId id : PLACEMENT.dataRaftGroups()) {
      logs.put(id, new ArrayList<>());
      Path own = Files.createDirectories(directory.resolve("group-" + id));
      states.put(id, new StateHarness(own, Long.MAX_VALUE / 2));
    }
    for (PartitionId id : TOPIC.partitions().toList()) {
      apply(
          PLACEMENT.raftGroupOf(id),
          new Command.PutPartition(id, TOPIC.name(), TOPIC.partitionSettings()));
    }
  }

  private Outcome apply(RaftGroupId group, Command command) {
    var entry = new DataEntry(++nowMillis, List.of(command));
    List<ByteBuffer> log = requireNonNull(logs.get(group));
    log.add(entry.encode());
    try {
      Outcome outcome =
          requireNonNull(states.get(group)).apply(log.size() - 1, entry).outcomes().getFirst();
      assertThat(outcome)
          .as("%s", command)
          .isInstanceOfAny(
              Outcome.Done.class,
              Outcome.Appended.class,
              Outcome.RowsChanged.class,
              TransactionOutcome.Accepted.class);
      return outcome;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int lastIndex(RaftGroupId group) {
    return requireNonNull(logs.get(group)).size() - 1;
  }

  @Override
  public void close() {
    states.values().forEach(StateHarness::abandon);
  }

  /** A producer. Each step writes to one Raft group, so that tests can interleave producers. */
  final class Producer {
    final String id;
    final RaftGroupId coordinator;
    final List<Run> runs = new ArrayList<>();
    final Deque<Runnable> steps = new ArrayDeque<>();
    private final boolean keepsEpoch;
    private final Map<PartitionId, Integer> sequences = new HashMap<>();
    private @Nullable TransactionRecord record;

    /** The decision that the next command reports as delivered. */
    private @Nullable TransactionEnd delivered;

    Producer(String id, boolean keepsEpoch) {
      this.id = id;
      this.keepsEpoch = keepsEpoch;
      this.coordinator = PLACEMENT.raftGroupOfTransactionalId(id);
      steps.add(() ->
          coordinate(
              new TransactionCommand.InitTransactions(id, null, coordinator, 600_000, null)));
    }

    /**
     * Plans a transaction. In a consumer group, it commits its number as the offset.
     *
     * @param completes false to leave the completion to the next transaction
     */
    Run plan(List<Participant> participants, boolean commits, boolean completes) {
      var run = new Run(participants, commits);
      runs.add(run);
      for (Participant each : participants) {
        steps.add(() -> add(run, each));
        if (each instanceof Participant.Partition(var partition)) {
          steps.add(() ->
              apply(
                  each.raftGroup(PLACEMENT),
                  new Command.OpenSlot(
                      partition, id, pair().producerId(), pair().epoch(), run.number)));
        }
        steps.add(() -> apply(each.raftGroup(PLACEMENT), write(run, each)));
      }
      steps.add(() -> decide(run));
      participants.forEach(each -> steps.add(() -> deliver(run, each)));
      if (completes) {
        steps.add(() -> apply(coordinator, new TransactionCommand.CompleteTransaction(id, end())));
      }
      steps.add(() -> delivered = completes ? null : end());
      return run;
    }

    long producerId() {
      return pair().producerId();
    }

    private void add(Run run, Participant participant) {
      coordinate(
          new TransactionCommand.AddParticipants(id, delivered, pair(), List.of(participant)));
      delivered = null;
      run.number = requireNonNull(record).latest().number();
      run.value = id + "/" + run.number;
    }

    private Command write(Run run, Participant participant) {
      return switch (participant) {
        case Participant.Partition(var partition) ->
            new Command.Append(
                partition,
                RecordBatch.at(TestCommands.batch(run.value), 0)
                    .withTransaction(
                        producerId(),
                        pair().epoch(),
                        sequences.merge(partition, 1, Integer::sum) - 1));
        case Participant.Group(var name) -> {
          var offset =
              new GroupOffset(TOPIC.topicId(), 0, new CommittedOffset(run.number, -1, "", 0));
          yield new GroupCommand.StageOffsets(
              new GroupCommand.CommitOffsets(name, "", 0, List.of(offset)),
              producerId(),
              pair().epoch(),
              run.number,
              false);
        }
        case Participant.QueuePartition queue ->
            store(queue, new QueueSlot(producerId(), run.number, QueueSlot.Status.OPEN, nowMillis));
      };
    }

    private void decide(Run run) {
      if (keepsEpoch) {
        coordinate(new TransactionCommand.EndKeepingEpoch(id, pair(), run.commits, run.number));
      } else {
        coordinate(new TransactionCommand.EndTransaction(id, pair(), run.commits));
        sequences.clear();
      }
      run.decidedAt = lastIndex(coordinator);
    }

    private void deliver(Run run, Participant participant) {
      RaftGroupId group = participant.raftGroup(PLACEMENT);
      apply(
          group,
          switch (participant) {
            case Participant.Partition(var partition) -> new Command.CloseSlot(partition, end());
            case Participant.Group(var name) -> new GroupCommand.CloseGroupSlot(name, end());
            case Participant.QueuePartition queue ->
                store(queue, QueueSlot.closed(end(), nowMillis));
          });
      run.closedAt.put(participant, lastIndex(group));
    }

    private Command store(Participant.QueuePartition queue, QueueSlot slot) {
      StateHarness replica = requireNonNull(states.get(queue.raftGroup(PLACEMENT)));
      return new SimulatedSlotRows()
          .write(new OwnedRows(replica.state.keyed().rows()), queue, slot);
    }

    private void coordinate(TransactionCommand command) {
      record = ((TransactionOutcome.Accepted) apply(coordinator, command)).record();
    }

    private ProducerPair pair() {
      return requireNonNull(record).producer();
    }

    private TransactionEnd end() {
      return requireNonNull(requireNonNull(record).latest().end());
    }
  }
}
