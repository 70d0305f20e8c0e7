package dev.funes.broker.access;

import dev.funes.broker.MirrorApi;
import dev.funes.broker.RequestContext;
import dev.funes.proto.v1.ChangeMirrorRequest;
import dev.funes.proto.v1.ChangeMirrorResponse;
import dev.funes.proto.v1.CopyShareGroupRequest;
import dev.funes.proto.v1.CopyShareGroupResponse;
import dev.funes.proto.v1.CreateMirrorRequest;
import dev.funes.proto.v1.CreateMirrorResponse;
import dev.funes.proto.v1.ListMirrorsRequest;
import dev.funes.proto.v1.ListMirrorsResponse;
import dev.funes.proto.v1.ReportMirrorsRequest;
import dev.funes.proto.v1.ReportMirrorsResponse;
import dev.funes.security.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Authorizes {@link MirrorApi}. A change needs ALTER on the topic, and a new mirror also CREATE.
 */
final class AuthorizedMirrors implements MirrorApi {
  private final MirrorApi mirrors;
  private final AccessGuard guard;

  AuthorizedMirrors(MirrorApi mirrors, AccessGuard guard) {
    this.mirrors = mirrors;
    this.guard = guard;
  }

  @Override
  public CompletableFuture<CreateMirrorResponse> create(
      RequestContext context, CreateMirrorRequest request) {
    RequiredPermission create = RequiredPermission.onTopic(Operation.CREATE, request.getTopic());
    AuditedChange change =
        AuditedChange.of(
            request.toBuilder()
                .setOrigin(request.getOrigin().toBuilder().clearStartOffsets())
                .build());
    return guard
        .authorizer()
        .require(
            context,
            () ->
                guard.allows(context, RequiredPermission.onCluster(Operation.CREATE))
                        || guard.allows(context, create)
                    ? null
                    : create)
        .thenCompose(_ ->
            guard.change(
                context,
                alter(request.getTopic()),
                change,
                () -> mirrors.create(context, request)));
  }

  @Override
  public CompletableFuture<ListMirrorsResponse> list(
      RequestContext context, ListMirrorsRequest request) {
    return guard.list(context, () -> mirrors.list(context, request));
  }

  @Override
  public CompletableFuture<ReportMirrorsResponse> report(
      RequestContext context, ReportMirrorsRequest request) {
    return guard.call(
        context,
        request.getReportsList().stream().map(each -> alter(each.getTopic())).toList(),
        () -> mirrors.report(context, request));
  }

  @Override
  public CompletableFuture<ChangeMirrorResponse> change(
      RequestContext context, ChangeMirrorRequest request) {
    return guard.change(
        context,
        alter(request.getTopic()),
        AuditedChange.of(request.toBuilder().clearPromotion().build()),
        () -> mirrors.change(context, request));
  }

  /** Needs the permissions of a member of the group. */
  @Override
  public CompletableFuture<CopyShareGroupResponse> copyShareGroup(
      RequestContext context, CopyShareGroupRequest request) {
    return guard.call(
        context,
        List.of(
            RequiredPermission.onGroup(Operation.READ, request.getGroup()),
            RequiredPermission.onTopic(Operation.READ, request.getTopic())),
        () -> mirrors.copyShareGroup(context, request));
  }

  private static RequiredPermission alter(String topic) {
    return RequiredPermission.onTopic(Operation.ALTER, topic);
  }
}
