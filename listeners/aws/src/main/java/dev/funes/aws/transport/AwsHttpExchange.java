package dev.funes.aws.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.aws.api.ActionParams;
import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsException;
import dev.funes.aws.api.AwsService;
import dev.funes.aws.api.AwsText;
import dev.funes.aws.auth.AuthenticationException;
import dev.funes.aws.auth.RequestAuthenticator;
import dev.funes.aws.wire.JsonParams;
import dev.funes.aws.wire.JsonReplies;
import dev.funes.aws.wire.QueryParams;
import dev.funes.aws.wire.XmlReplies;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayCaller;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.CrossSite;
import dev.funes.listener.HostAuthority;
import dev.funes.security.Principal;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** One request and its response. Its steps never overlap. */
final class AwsHttpExchange {
  private static final String TARGET = "X-Amz-Target";
  private static final Pattern TRACE_ID = Pattern.compile("[ -~]{1,1024}");

  private final AwsTransport transport;
  private final AcceptedClient client;
  private final HttpRequest request;
  private final String id = AwsText.newId();
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
  private AwsService service;

  AwsHttpExchange(AwsTransport transport, AcceptedClient client, HttpRequest request) {
    this.transport = transport;
    this.client = client;
    this.request = request;
    this.service = transport.services().first();
  }

  HttpRequest request() {
    return request;
  }

  /** Ends a long poll. */
  void abandon() {
    abandoned.complete(null);
  }

  /** Serves the request. The result never fails. */
  CompletableFuture<FullHttpResponse> run(
      byte[] body, RequestAuthenticator authenticator, AwsSession session) {
    return Futures.call(() -> serve(body, authenticator, session))
        .exceptionally(failure ->
            reject(
                BrokerErrors.unwrap(failure) instanceof AuthenticationException denial
                    ? new AwsException(denial.status(), denial.code(), denial.getMessage())
                    : service.explain(failure)));
  }

  FullHttpResponse reject(AwsException error) {
    transport.services().countError(error);
    if (!isJson()) {
      return response(error.status(), XmlReplies.error(service.xmlNamespace(), error, id));
    }
    FullHttpResponse response = response(error.status(), JsonReplies.error(service.name(), error));
    response.headers().set("x-amzn-query-error", JsonReplies.queryError(error));
    return response;
  }

  private CompletableFuture<FullHttpResponse> serve(
      byte[] body, RequestAuthenticator authenticator, AwsSession session) {
    String uri = request.uri();
    int question = uri.indexOf('?');
    String path = question < 0 ? uri : uri.substring(0, question);
    ActionParams params =
        isJson()
            ? JsonParams.parse(body)
            : QueryParams.parse(question < 0 ? "" : uri.substring(question + 1), body);
    ActionDispatcher.Operation operation =
        isJson()
            ? transport.services().ofTarget(request.headers().get(TARGET))
            : transport.services().ofQuery(params);
    service = operation.service();
    operation.requests().increment();
    client.connection().identity().runs(request.headers().get("User-Agent"));
    boolean isLink =
        service.allowsUnsigned(operation.name()) && !request.headers().contains("Authorization");
    boolean publishes =
        operation.name().startsWith("Send") || operation.name().startsWith("Publish");
    String endpoint = endpoint();
    if (!isLink) {
      requireOwnSite(operation.name());
    }
    CompletableFuture<RequestContext> origin =
        isLink
            ? completedFuture(RequestContext.ofClient(Principal.ANONYMOUS, client.connection()))
            : authenticator.authenticate(request, body);
    return origin
        .thenCompose(context ->
            (isLink ? session.connect(context) : session.open(context, publishes))
                .thenCompose(gateway -> {
                  GatewayCaller caller =
                      new GatewayCaller(
                          transport.node().broker(), context, ResourceNames.DEFAULT_VIRTUAL_HOST);
                  return operation
                      .action()
                      .run(
                          new AwsCall(
                              params,
                              caller,
                              gateway,
                              endpoint,
                              path,
                              traceId(),
                              transport.acceptsUnenforced(),
                              abandoned));
                }))
        .thenApply(result ->
            response(
                200,
                isJson()
                    ? JsonReplies.result(result)
                    : XmlReplies.result(service.xmlNamespace(), operation.name(), result, id)));
  }

  /** With TLS, the certificate already ties the host name to this node. */
  private String endpoint() {
    String host = request.headers().get("Host", "");
    HostAuthority authority =
        HostAuthority.parse(host)
            .orElseThrow(
                () -> AwsException.invalid("the Host header must be a host with an optional port"));
    if (client.tls() != null) {
      return "https://" + host;
    }
    if (!transport.hosts().contains(authority)) {
      throw denied(
          "%s is not a known name of this node; use its IP address, or add the name to the node's aws-allowed-hosts (--allowed-host for funes dev)"
              .formatted(authority.host()));
    }
    return "http://" + host;
  }

  /** A browser may send a GET for another site without any header that shows it. */
  private void requireOwnSite(String action) {
    Optional<CrossSite> evidence = CrossSite.of(request.headers()::get);
    if (evidence.isPresent()) {
      throw denied(
          "a page of another site may not use this port, as the header %s shows it to be"
              .formatted(evidence.get().header()));
    }
    if (!service.allowsPlainGet(action)
        && client.tls() == null
        && request.method().name().equals("GET")
        && !request.headers().contains("Authorization")) {
      throw denied(
          action + " needs POST or an Authorization header, so that a link cannot invoke it");
    }
  }

  private Optional<String> traceId() {
    return Optional.ofNullable(request.headers().get("X-Amzn-Trace-Id"))
        .filter(TRACE_ID.asMatchPredicate());
  }

  private boolean isJson() {
    return request.headers().contains(TARGET);
  }

  private FullHttpResponse response(int status, byte[] body) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(body));
    response
        .headers()
        .set("Content-Type", isJson() ? JsonReplies.CONTENT_TYPE : XmlReplies.CONTENT_TYPE)
        .setInt("Content-Length", body.length)
        .set("x-amzn-RequestId", id)
        .set("Cache-Control", "no-store")
        .set("X-Content-Type-Options", "nosniff");
    if (status != 200) { // SDKs correct their clock by it.
      response
          .headers()
          .set(
              "Date",
              DateTimeFormatter.RFC_1123_DATE_TIME.format(
                  transport.node().clock().instant().atOffset(ZoneOffset.UTC)));
    }
    return response;
  }

  private static AwsException denied(String message) {
    return new AwsException(403, "AccessDenied", message);
  }
}
