package dev.funes.broker;

import dev.funes.proto.v1.BeginQueueRestoreRequest;
import dev.funes.proto.v1.BeginQueueRestoreResponse;
import dev.funes.proto.v1.FinishQueueRestoresRequest;
import dev.funes.proto.v1.FinishQueueRestoresResponse;
import dev.funes.proto.v1.WriteQueueStateRequest;
import dev.funes.proto.v1.WriteQueueStateResponse;
import java.util.concurrent.CompletableFuture;

/** The operations of {@code queue_restore.proto}. Thread-safe. */
public interface QueueRestoreApi {
  /** Begins the source id of a mirror that is being filled from a backup. */
  String SOURCE_PREFIX = "backup/";

  CompletableFuture<BeginQueueRestoreResponse> begin(
      RequestContext context, BeginQueueRestoreRequest request);

  CompletableFuture<WriteQueueStateResponse> write(
      RequestContext context, WriteQueueStateRequest request);

  CompletableFuture<FinishQueueRestoresResponse> finish(
      RequestContext context, FinishQueueRestoresRequest request);
}
