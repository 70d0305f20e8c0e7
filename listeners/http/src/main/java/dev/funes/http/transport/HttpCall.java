package dev.funes.http.transport;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ResponseMemory;
import dev.funes.http.session.HttpCredentials;
import dev.funes.http.web.HttpCaller;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.HttpRouter;
import dev.funes.http.web.RequestTarget;
import dev.funes.http.web.WebRequest;
import dev.funes.http.web.WebResponse;
import dev.funes.listener.AcceptedClient;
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
final class HttpCall {
  private final HttpTransport transport;
  private final HttpConnection connection;
  private final AcceptedClient client;
  private final HttpCredentials credentials;
  private final HttpRequest head;
  private final ResponseWriter writer;
  private final ResponseMemory memory;
  private BooleanSupplier revoked = () -> false;
  private Function<HttpProblem, WebResponse.Full> errors = HttpProblem::response;
  private boolean isFullyRead;
  private boolean isOverLimit;

  HttpCall(
      HttpTransport transport,
      HttpConnection connection,
      AcceptedClient client,
      HttpCredentials credentials,
      HttpRequest head) {
    this.transport = transport;
    this.connection = connection;
    this.client = client;
    this.credentials = credentials;
    this.head = head;
    this.memory = new ResponseMemory(client.connection());
    this.writer = new ResponseWriter(transport, client, head);
  }

  /**
   * @param rejection the response; null to pass the request to its route
   */
  void run(@Nullable HttpProblem rejection) {
    boolean keepAlive = false;
    try {
      switch (rejection == null ? respond() : rejection.response()) {
        case WebResponse.Full full -> {
          boolean reuse =
              isFullyRead && !isOverLimit && HttpUtil.isKeepAlive(head) && connection.isReusable();
          keepAlive = writer.write(full, reuse) && reuse;
        }
        case WebResponse.Events events ->
            new EventWriter(transport, writer).run(events, revoked, connection.inputEnded());
      }
    } finally {
      memory.close();
      connection.finish(keepAlive, isFullyRead);
    }
  }

  private WebResponse respond() {
    try {
      return handle();
    } catch (RuntimeException | Error e) {
      HttpProblem problem = HttpProblem.of(e);
      return errors.apply(
          problem.status() == 401
              ? problem.withHeader("WWW-Authenticate", HttpCredentials.challenge(head.headers()))
              : problem);
    }
  }

  private WebResponse handle() {
    long length =
        HttpUtil.isTransferEncodingChunked(head) ? -1 : HttpUtil.getContentLength(head, 0L);
    isFullyRead = length == 0;
    if (transport.stopping().isDone()) {
      throw HttpProblem.of(BrokerErrors.unavailable("the node is shutting down"));
    }
    RequestTarget target = RequestTarget.parse(head.uri());
    if (target.authority() != null) {
      head.headers().set("Host", target.authority());
    }
    HttpRouter.Match match = transport.router().match(head.method().name(), target.segments());
    HttpRoute route = match.route();
    errors = route.errors();
    transport.sites().check(route, head.headers());
    if (!route.isPublic() && !route.path().equals("/metrics")) {
      transport.broker().requireMigrated();
    }
    HttpCaller caller = admit(route);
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
              new WebRequest(
                  caller,
                  match.parameters(),
                  target.query(),
                  head.headers().entries(),
                  bytes,
                  body::reserve,
                  memory,
                  List.of(connection.inputEnded(), transport.stopping())));
    }
  }

  /** A public route needs no connection slot, so that health checks work on a full node. */
  private HttpCaller admit(HttpRoute route) {
    if (route.isPublic()) {
      return credentials.optional(head.headers(), route);
    }
    HttpCaller caller = credentials.require(head.headers());
    Principal principal = caller.context().principal();
    client.connection().identity().runs(head.headers().get("User-Agent"));
    BrokerError limit = client.admit(principal);
    if (limit != null) {
      isOverLimit = true;
      throw HttpProblem.of(limit);
    }
    return caller;
  }
}
