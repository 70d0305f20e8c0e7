package dev.funes.broker;

import dev.funes.proto.v1.SendBackRequest;
import dev.funes.proto.v1.SendBackResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Moves forwarded dead letters back to their queues. It is a component of the gateway, and
 * authorizes and audits its calls. Thread-safe.
 */
public interface SendBackApi {
  CompletableFuture<SendBackResponse> sendBack(RequestContext context, SendBackRequest request);
}
