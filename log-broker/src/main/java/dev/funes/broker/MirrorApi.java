package dev.funes.broker;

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
import java.util.concurrent.CompletableFuture;

/** The operations of {@code mirror.proto}. Thread-safe. */
public interface MirrorApi {
  CompletableFuture<CreateMirrorResponse> create(
      RequestContext context, CreateMirrorRequest request);

  CompletableFuture<ListMirrorsResponse> list(RequestContext context, ListMirrorsRequest request);

  CompletableFuture<ReportMirrorsResponse> report(
      RequestContext context, ReportMirrorsRequest request);

  CompletableFuture<ChangeMirrorResponse> change(
      RequestContext context, ChangeMirrorRequest request);

  CompletableFuture<CopyShareGroupResponse> copyShareGroup(
      RequestContext context, CopyShareGroupRequest request);
}
