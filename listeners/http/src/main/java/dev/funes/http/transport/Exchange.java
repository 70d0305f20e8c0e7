package dev.funes.http.transport;

import dev.funes.broker.BrokerError;
import dev.funes.broker.Errors;
import dev.funes.http.session.Credentials;
import dev.funes.http.web.Caller;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.http.web.Router;
import dev.funes.http.web.Target;
import dev.funes.listener.Client;
import dev.funes.security.Principal;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves one request on a virtual thread. It reads the body only after the route and the
 * credentials have been accepted.
 */
final class Exchange {
  private final Transport transport;
  private final HttpConnection connection;
  private final Client client;
  private final Credentials credentials;
  private final HttpRequest head;
  private final ResponseWriter writer;
  private BooleanSupplier revoked = () -> false;
  private Function<Problem, Response.Full> errors = Problem::response;
  private boolean isFullyRead;
  private boolean isOverLimit;

  Exchange(
      Transport transport,
      HttpConnection connection,
      Client client,
      Credentials credentials,
      HttpRequest head) {
    this.transport = transport;
    this.connection = connection;
    this.client = client;
    this.credentials = credentials;
    this.head = head;
    this.writer = new ResponseWriter(transport, client, head);
  }

  /**
   * @param rejection the response; null to pass the request to its route
   */
  void run(@Nullable Problem rejection) {
    boolean keepAlive = false;
    try {
      switch (rejection == null ? respond() : rejection.response()) {
        case Response.Full full -> {
          boolean reuse =
              isFullyRead && !isOverLimit && HttpUtil.isKeepAlive(head) && connection.isReusable();
          keepAlive = writer.write(full, reuse) && reuse;
        }
        case Response.Events events ->
            new EventWriter(transport, writer).run(events, revoked, connection.inputEnded());
      }
    } finally {
      connection.finish(keepAlive, isFullyRead);
    }
  }

  private Response respond() {
    try {
      return handle();
    } catch (RuntimeException | Error e) {
      Problem problem = Problem.of(e);
      return errors.apply(
          problem.status() == 401
              ? problem.withHeader("WWW-Authenticate", Credentials.challenge(head.headers()))
              : problem);
    }
  }

  private Response handle() {
    long length =
        HttpUtil.isTransferEncodingChunked(head) ? -1 : HttpUtil.getContentLength(head, 0L);
    isFullyRead = length == 0;
    if (transport.stopping().isDone()) {
      throw Problem.of(Errors.unavailable("the node is shutting down"));
    }
    Target target = Target.parse(head.uri());
    if (target.authority() != null) {
      head.headers().set("Host", target.authority());
    }
    Router.Match match = transport.router().match(head.method().name(), target.segments());
    Route route = match.route();
    errors = route.errors();
    transport.sites().check(route, head.headers());
    Caller caller = admit(route);
    revoked = caller.revoked();
    int bytesMax = route.isPublic() ? HttpLimits.PUBLIC_BODY_BYTES_MAX : HttpLimits.BODY_BYTES_MAX;
    try (RequestBody body = new RequestBody(transport, length, bytesMax)) {
      byte[] bytes = new byte[0];
      if (!isFullyRead) {
        connection.read(body, HttpUtil.is100ContinueExpected(head));
        bytes = body.result().join();
        isFullyRead = true;
      }
      return route
          .handler()
          .handle(
              new Request(
                  caller,
                  match.parameters(),
                  target.query(),
                  head.headers().entries(),
                  bytes,
                  List.of(connection.inputEnded(), transport.stopping())));
    }
  }

  /** A public route needs no connection slot, so that health checks work on a full node. */
  private Caller admit(Route route) {
    if (route.isPublic()) {
      return credentials.optional(head.headers());
    }
    Caller caller = credentials.require(head.headers());
    Principal principal = caller.context().principal();
    BrokerError limit = client.admit(principal);
    if (limit != null) {
      isOverLimit = true;
      throw Problem.of(limit);
    }
    return caller;
  }
}
