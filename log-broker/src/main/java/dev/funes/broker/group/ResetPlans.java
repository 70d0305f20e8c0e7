package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.PeerClient;
import dev.funes.broker.group.ResetPlan.Destination;
import dev.funes.broker.group.ResetPlan.Move;
import dev.funes.broker.group.ResetPlan.Target;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.OffsetTarget;
import dev.funes.proto.v1.ResetOffset;
import dev.funes.proto.v1.ResetOffsetsRequest;
import dev.funes.proto.v1.ResetTopic;
import dev.funes.state.KeyedState;
import dev.funes.state.OffsetCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Plans a reset from the committed offsets and the log offsets that the partition leaders report.
 */
final class ResetPlans {
  private static final int QUERIES_EACH = 3;
  private static final Comparator<Target> BY_PARTITION =
      Comparator.<Target, String>comparing(target -> target.topic().name())
          .thenComparingInt(Target::partition);

  private final TopicResolver topics;
  private final GroupStates states;
  private final OffsetLookup lookup;

  ResetPlans(TopicResolver topics, GroupStates states, OffsetLookup lookup) {
    this.topics = topics;
    this.states = states;
    this.lookup = lookup;
  }

  CompletableFuture<ResetPlan> plan(
      ResetOffsetsRequest request, KeyedState state, PeerClient peers) {
    return named(request)
        .thenCompose(named -> {
          ResetTargets chosen = new ResetTargets(states, state, request, named);
          long undoneId = request.hasUndo() ? chosen.undone().id() : 0;
          requireExpected(request, undoneId);
          List<Target> targets = chosen.targets().stream().sorted(BY_PARTITION).toList();
          return moves(targets, peers)
              .thenApply(moves -> new ResetPlan(cause(request), undoneId, moves));
        });
  }

  private static void requireExpected(ResetOffsetsRequest request, long undoneId) {
    if (request.getUndoId() != 0 && request.getUndoId() != undoneId) {
      throw new BrokerException(
          request.hasUndo()
              ? BrokerErrors.undoConflict(undoneId, request.getUndoId())
              : BrokerErrors.invalid("undo_id", "undo_id is allowed only when undo is set"));
    }
  }

  private static OffsetCause cause(ResetOffsetsRequest request) {
    return switch (request.getCause()) {
      case OFFSET_CAUSE_IMPORT -> OffsetCause.IMPORT;
      case OFFSET_CAUSE_COPY -> OffsetCause.COPY;
      default -> request.hasUndo() ? OffsetCause.UNDO : OffsetCause.RESET;
    };
  }

  /**
   * Resolves the topics that the request names. Fails with a {@link BrokerException} if one does
   * not exist.
   */
  private CompletableFuture<Map<String, Topic>> named(ResetOffsetsRequest request) {
    Set<String> names = new TreeSet<>();
    request.getTopicsList().stream().map(ResetTopic::getTopic).forEach(names::add);
    request.getTargets().getTargetsList().stream().map(OffsetTarget::getTopic).forEach(names::add);
    List<CompletableFuture<Topic>> found = names.stream().map(topics::find).toList();
    return CompletableFuture.allOf(found.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            found.stream()
                .map(CompletableFuture::join)
                .collect(Collectors.toMap(Topic::name, topic -> topic)));
  }

  private CompletableFuture<List<Move>> moves(List<Target> targets, PeerClient peers) {
    List<OffsetQuery> queries = new ArrayList<>();
    for (Target target : targets) {
      String topic = target.topic().name();
      queries.add(OffsetQuery.earliest(topic, target.partition()));
      queries.add(OffsetQuery.latest(topic, target.partition()));
      queries.add(
          new OffsetQuery(
              topic, target.partition(), position(target.destination()), Isolation.READ_COMMITTED));
    }
    return lookup
        .list(queries, false, peers)
        .thenApply(results -> {
          List<Move> moves = new ArrayList<>();
          for (int i = 0; i < targets.size(); i++) {
            int at = i * QUERIES_EACH;
            moves.add(move(targets.get(i), results.subList(at, at + QUERIES_EACH)));
          }
          return moves;
        });
  }

  /** The end is the stable offset, so that the group gets all or none of an open transaction. */
  private static OffsetQuery.Position position(Destination destination) {
    return switch (destination) {
      case Destination.AtTime(long millis) -> new OffsetQuery.AtTime(millis);
      case Destination.Shift(OffsetQuery.Shift shift) -> shift;
      case Destination.Start _, Destination.End _, Destination.Clamped _, Destination.Exactly _ ->
          new OffsetQuery.Stable();
    };
  }

  private static Move move(Target target, List<OffsetResult> found) {
    long start = found.get(0).offset();
    long end = Math.max(start, found.get(1).offset());
    ResetOffset.Builder response =
        ResetOffset.newBuilder()
            .setTopic(target.topic().name())
            .setPartition(target.partition())
            .setLogStartOffset(start)
            .setLogEndOffset(end);
    if (target.from() != null) {
      response.setFromOffset(target.from());
    }
    switch (target.destination()) {
      case Destination.Start() -> response.setToOffset(start);
      case Destination.Shift(OffsetQuery.Shift shift) -> {
        // A group that reads uncommitted may be past the stable offset, and must not move back.
        long least = shift.records() >= 0 ? shift.offset() : 0;
        response.setToOffset(Math.clamp(Math.max(least, found.get(2).offset()), start, end));
        if (shift.withoutGaps() < start || shift.withoutGaps() > end) {
          response.setAskedOffset(shift.withoutGaps());
        }
      }
      case Destination.End _, Destination.AtTime _ ->
          response.setToOffset(Math.clamp(found.get(2).offset(), start, end));
      case Destination.Clamped(long offset) -> {
        response.setToOffset(Math.clamp(offset, start, end));
        if (response.getToOffset() != offset) {
          response.setAskedOffset(offset);
        }
      }
      case Destination.Exactly exactly -> {
        if (exactly.offset() != null) {
          response.setToOffset(exactly.offset());
        }
      }
    }
    return new Move(target.topic().topicId(), response.build());
  }
}
