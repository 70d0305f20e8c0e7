package dev.funes.broker.move;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMove.Phase;
import dev.funes.replication.apply.MoveState;
import dev.funes.replication.command.MoveCommand;
import dev.funes.replication.command.MoveCommand.Activate;
import dev.funes.replication.command.MoveCommand.Remove;
import dev.funes.replication.command.MoveCommand.Unseal;
import dev.funes.replication.metadata.MoveMetadataCommand;
import dev.funes.state.RowRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the moves that have switched, or were cancelled or deferred, for the Raft groups that
 * this node leads. Every step can be repeated. One thread runs it, and blocks.
 */
final class MoveEndings {
  private static final Logger LOG = LoggerFactory.getLogger(MoveEndings.class);

  private final MoveNode node;

  MoveEndings(MoveNode node) {
    this.node = node;
  }

  /** Returns false if a step has failed. */
  boolean run() {
    List<PartitionMove> decided =
        node.placement().moves().all().stream().filter(PartitionMove::isDecided).toList();
    boolean succeeded = true;
    // Writers wait for the activations, so those go first.
    for (PartitionMove move : decided) {
      succeeded &= tried(move, this::activateHere);
    }
    for (PartitionMove move : node.placement().moves().deferred()) {
      succeeded &= tried(move, this::reopen);
      succeeded &= tried(move, this::forgetTier);
    }
    for (PartitionMove move : decided) {
      succeeded &= tried(move, this::finish);
    }
    return succeeded;
  }

  /** The target needs nothing more from the source, which may have no leader. */
  private void activateHere(PartitionMove move) {
    MoveNode.Group target = node.group(move.to());
    if (move.phase() == Phase.SWITCHED
        && target != null
        && target.leads()
        && target.state().moves().isClosed(move.partition())) {
      node.apply(move.to(), new Activate(move.partition(), move.attempt()));
    }
  }

  /** Also if the partition is open, because a seal may still be in flight. */
  private void reopen(PartitionMove move) {
    MoveNode.Group source = node.group(move.from());
    if (source == null || !source.leads()) {
      return;
    }
    MoveState state = source.state().moves().of(move.partition());
    if (state == null || state.attempt() < move.attempt()) {
      node.apply(move.from(), new Unseal(move.partition(), move.attempt()));
    }
  }

  /** A backup of the target would otherwise need objects that the source may delete again. */
  private void forgetTier(PartitionMove move) {
    MoveNode.Group target = node.group(move.to());
    if (target == null || !target.leads()) {
      return;
    }
    MoveState copy = target.state().moves().of(move.partition());
    if (copy == null || copy.role() != MoveState.Role.COPY || copy.attempt() >= move.attempt()) {
      return;
    }
    RowRange tier = new PartitionRows(move.partition(), List.of()).tier();
    List<MoveCommand.RowPage> empty = new ArrayList<>();
    target
        .state()
        .keyed()
        .rows()
        .scanRange(
            tier.table(),
            tier.from(),
            tier.end(),
            (_, _) -> {
              empty.add(new MoveCommand.RowPage(tier, List.of()));
              return false;
            });
    if (!empty.isEmpty()) {
      node.apply(move.to(), new MoveCommand.CopyRows(move.partition(), copy.attempt(), empty));
    }
  }

  private void finish(PartitionMove move) {
    MoveNode.Group source = node.group(move.from());
    if (source == null || !source.leads()) {
      return;
    }
    PartitionId id = move.partition();
    boolean switched = move.phase() == Phase.SWITCHED;
    if (switched) {
      node.apply(move.to(), new Activate(id, move.attempt()));
    } else {
      node.apply(move.from(), new Unseal(id, move.attempt()));
    }
    // After a barrier, the catalog has every queue that has rows of the partition.
    if (move.equals(node.syncedView().placement().moves().of(id))) {
      List<RowRange> queueRows = PartitionRows.of(id, node.catalog()).deleted();
      node.apply(switched ? move.from() : move.to(), new Remove(id, move.attempt(), queueRows));
      node.decide(new MoveMetadataCommand.Finish(id, move.attempt()));
    }
  }

  private static boolean tried(PartitionMove move, Consumer<PartitionMove> step) {
    try {
      step.accept(move);
      return true;
    } catch (BrokerException e) {
      LOG.debug("{} cannot end yet: {}", move, e.error().message());
      return false;
    }
  }
}
