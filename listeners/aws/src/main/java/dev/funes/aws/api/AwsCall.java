package dev.funes.aws.api;

import dev.funes.broker.RequestContext;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import java.util.concurrent.CompletableFuture;

/**
 * An authenticated request.
 *
 * @param caller the principal, in the default virtual host
 * @param gateway belongs to the connection and the principal. The transport waits for its capacity
 *     before a Send or Publish action, and closes it.
 * @param endpoint the scheme and authority that the client used, such as {@code http://host:9324}
 * @param path the path of the request's URL
 * @param abandoned completes if the connection ends or the node stops before the response
 */
public record AwsCall(
    ActionParams params,
    GatewayCaller caller,
    GatewayClient gateway,
    String endpoint,
    String path,
    CompletableFuture<Void> abandoned) {
  public RequestContext context() {
    return caller.context();
  }
}
