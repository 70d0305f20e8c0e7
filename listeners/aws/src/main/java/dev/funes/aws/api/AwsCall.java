package dev.funes.aws.api;

import dev.funes.broker.RequestContext;
import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An authenticated request.
 *
 * @param caller the principal, in the default virtual host
 * @param gateway belongs to the connection and the principal. The transport waits for its capacity
 *     before a Send or Publish action, and closes it.
 * @param endpoint the scheme and authority that the client used, such as {@code http://host:9324}
 * @param path the path of the request's URL
 * @param traceId the header X-Amzn-Trace-Id, if it is valid
 * @param acceptsUnenforced true to store encryption settings and policies that have no effect
 * @param abandoned completes if the connection ends or the node stops before the response
 */
public record AwsCall(
    ActionParams params,
    GatewayCaller caller,
    GatewayClient gateway,
    String endpoint,
    String path,
    Optional<String> traceId,
    boolean acceptsUnenforced,
    CompletableFuture<Void> abandoned) {
  /** The value of {@code aws-options} that sets {@link #acceptsUnenforced}. */
  public static final String ACCEPT_OPTION = "accept-unenforced-attributes";

  public RequestContext context() {
    return caller.context();
  }
}
