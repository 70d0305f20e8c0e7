package dev.funes.broker.access;

import dev.funes.broker.PartitionMoveApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.BalancePartitionsRequest;
import dev.funes.proto.v1.CancelPartitionMovesRequest;
import dev.funes.proto.v1.PartitionMoveStatus;
import dev.funes.proto.v1.StartPartitionMovesRequest;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Authorizes {@link PartitionMoveApi}, and hides the topics that the caller may not describe. */
final class AuthorizedPartitionMoves implements PartitionMoveApi {
  private static final RequiredPermission DESCRIBE =
      RequiredPermission.onCluster(Operation.DESCRIBE);
  private static final RequiredPermission ALTER = RequiredPermission.onCluster(Operation.ALTER);
  private static final String HIDDEN = "the details require DESCRIBE on the topic";

  private final PartitionMoveApi moves;
  private final AccessGuard guard;

  AuthorizedPartitionMoves(PartitionMoveApi moves, AccessGuard guard) {
    this.moves = moves;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> start(
      RequestContext context, StartPartitionMovesRequest request) {
    // The response has only names from the request.
    return guard.change(
        context, ALTER, AuditedChange.of(request), () -> moves.start(context, request));
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> list(RequestContext context) {
    return guard
        .call(context, DESCRIBE, () -> moves.list(context))
        .thenApply(all -> shown(context, all));
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> cancel(
      RequestContext context, CancelPartitionMovesRequest request) {
    return guard
        .change(context, ALTER, AuditedChange.of(request), () -> moves.cancel(context, request))
        .thenApply(all -> shown(context, all));
  }

  @Override
  public CompletableFuture<List<PartitionMoveStatus>> balance(
      RequestContext context, BalancePartitionsRequest request) {
    return guard
        .change(context, ALTER, AuditedChange.of(request), () -> moves.balance(context, request))
        .thenApply(all -> shown(context, all));
  }

  private List<PartitionMoveStatus> shown(RequestContext context, List<PartitionMoveStatus> all) {
    Predicate<String> visible = guard.visibleTopics(context);
    return all.stream().map(move -> visible.test(move.getTopic()) ? move : hidden(move)).toList();
  }

  /** A problem can quote the path of a segment, which contains the topic's name. */
  private static PartitionMoveStatus hidden(PartitionMoveStatus move) {
    return move.toBuilder()
        .clearTopic()
        .setProblem(move.getProblem().isEmpty() ? "" : HIDDEN)
        .build();
  }
}
