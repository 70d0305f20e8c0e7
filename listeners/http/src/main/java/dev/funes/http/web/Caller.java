package dev.funes.http.web;

import dev.funes.broker.Connection;
import dev.funes.broker.Errors;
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
public record Caller(
    Connection connection,
    boolean usesTls,
    @Nullable Principal principal,
    BooleanSupplier revoked) {
  /** Throws {@link Problem} if there is no principal. */
  public RequestContext context() {
    if (principal == null) {
      throw Problem.of(Errors.unauthenticated("this request needs credentials"));
    }
    return RequestContext.ofClient(principal, connection);
  }
}
