package dev.funes.http.web;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.RequestContext;
import dev.funes.security.Principal;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client of one request.
 *
 * @param principal anonymous on a plaintext connection. Null only on a public route, for a TLS
 *     client without valid credentials
 * @param revoked becomes true when the credential expires or is revoked, or the session ends
 */
public record HttpCaller(
    BrokerConnection connection,
    boolean usesTls,
    @Nullable Principal principal,
    BooleanSupplier revoked) {
  /** Throws {@link HttpProblem} if there is no principal. */
  public RequestContext context() {
    if (principal == null) {
      throw HttpProblem.of(BrokerErrors.unauthenticated("this request needs credentials"));
    }
    return RequestContext.ofClient(principal, connection);
  }
}
