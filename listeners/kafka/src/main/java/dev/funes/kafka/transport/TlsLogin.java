package dev.funes.kafka.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.RequestContext;
import dev.funes.concurrent.TaskFailures;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.sasl.SaslExchange;
import dev.funes.listener.AcceptedClient;
import dev.funes.security.Principal;
import dev.funes.time.ClusterTime;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a TLS connection. A client that starts with SASL is identified by it, and may
 * repeat it to renew a token (KIP-368). Any other client is identified by its certificate.
 */
final class TlsLogin implements KafkaLogin {
  /** The limit for SASL requests, and for every request before authentication. */
  static final int FRAME_BYTES_MAX = 16 << 10;

  private static final int REVOCATION_CHECK_SECONDS = 1;
  private static final String REVOKED = "its credential has expired or was revoked";

  private final AcceptedClient client;
  private final Channel channel;
  private final SslHandler tls;
  private final Broker broker;
  private final BrokerConnection connection;
  private final ClusterTime clock;
  private volatile @Nullable RequestContext context;

  /** The mechanism of the first SASL exchange; null if there was none. */
  private @Nullable String mechanism;

  /** Null unless an exchange is in progress. */
  private @Nullable SaslExchange exchange;

  private boolean rawTokens;
  private boolean failed;

  TlsLogin(AcceptedClient client, SslHandler tls, Broker broker, ClusterTime clock) {
    this.client = client;
    this.channel = client.channel();
    this.tls = tls;
    this.broker = broker;
    this.connection = client.connection();
    this.clock = clock;
  }

  @Override
  public BrokerConnection connection() {
    return connection;
  }

  @Override
  public RequestContext context() {
    RequestContext current = context;
    if (current == null) {
      throw new IllegalStateException("expected an authenticated connection");
    }
    return current;
  }

  @Override
  public @Nullable String problem(FrameHeader header) {
    short key = header.apiKey();
    boolean isSasl = key == ApiKeys.SASL_HANDSHAKE.id || key == ApiKeys.SASL_AUTHENTICATE.id;
    if (failed) {
      return "it sent a request after its authentication had failed";
    }
    if (exchange != null && (rawTokens || key != ApiKeys.SASL_AUTHENTICATE.id)) {
      return "it sent another request during a SASL exchange";
    }
    if (isSasl || (context == null && key == ApiKeys.API_VERSIONS.id)) {
      return header.length() <= FRAME_BYTES_MAX
          ? null
          : "a request for authentication must have at most %d bytes, has %d"
              .formatted(FRAME_BYTES_MAX, header.length());
    }
    if (context == null) {
      return useCertificate();
    }
    return isRevoked() ? REVOKED : null;
  }

  /** Clients with a certificate may open a connection long before they use it. */
  void closeUnlessIdentified(String reason) {
    boolean identified =
        context != null
            || (mechanism == null
                && !failed
                && tls.handshakeFuture().isSuccess()
                && useCertificate() == null);
    if (!identified) {
      close(reason);
    }
  }

  @Override
  public SaslHandshakeResponseData handshake(KafkaRequest request, String requested) {
    List<String> offered = mechanism == null ? SaslExchange.mechanisms(broker) : List.of(mechanism);
    Errors error = Errors.NONE;
    if (context != null && (mechanism == null || request.version() == 0)) {
      error = Errors.ILLEGAL_SASL_STATE;
    } else if (!offered.contains(requested)) {
      error = Errors.UNSUPPORTED_SASL_MECHANISM;
    } else {
      mechanism = requested;
      exchange = SaslExchange.start(broker, connection, requested);
      rawTokens = request.version() == 0;
      if (rawTokens) {
        String afterTls = channel.pipeline().context(tls).name();
        channel.pipeline().addAfter(afterTls, null, new RawSaslTokens(this));
      }
    }
    failed = error != Errors.NONE;
    request.afterResponse(this::closeIfFailed);
    return new SaslHandshakeResponseData().setErrorCode(error.code()).setMechanisms(offered);
  }

  @Override
  public CompletableFuture<SaslAuthenticateResponseData> authenticate(
      KafkaRequest request, byte[] message) {
    request.afterResponse(this::closeIfFailed);
    return evaluate(message);
  }

  /** Takes the next step of the exchange. The future completes on the event loop. */
  CompletableFuture<SaslAuthenticateResponseData> evaluate(byte[] message) {
    SaslExchange running = exchange;
    if (running == null) {
      return CompletableFuture.completedFuture(
          failure(Errors.ILLEGAL_SASL_STATE, "SaslAuthenticate must follow SaslHandshake"));
    }
    return running
        .evaluate(message)
        .thenApplyAsync(step -> respond(running, step), channel.eventLoop())
        .exceptionallyAsync(this::reject, channel.eventLoop());
  }

  /** True while the client has more SASL messages to send. */
  boolean isExchanging() {
    return exchange != null && !failed;
  }

  void close(String reason) {
    failed = true;
    client.close(reason);
  }

  private SaslAuthenticateResponseData respond(SaslExchange running, SaslExchange.Step step) {
    var response = new SaslAuthenticateResponseData().setAuthBytes(step.reply());
    Principal principal = step.principal();
    if (principal == null) {
      return response;
    }
    if (context != null && !context.principal().name().equals(principal.name())) {
      throw running.rejection(principal.name(), "re-authentication must not change the user");
    }
    exchange = null;
    String problem = use(principal);
    if (problem != null) {
      close(problem);
    }
    // A lifetime of 0 would mean that the session never ends.
    return principal.expiresAtMillis() == Principal.NEVER
        ? response
        : response.setSessionLifetimeMs(millisLeft(principal));
  }

  private long millisLeft(Principal principal) {
    return Math.max(1, principal.expiresAtMillis() - clock.credentialMillis());
  }

  /** Clients retry after a closed connection, but never after an error response. */
  private SaslAuthenticateResponseData reject(Throwable cause) {
    BrokerError error = dev.funes.broker.BrokerErrors.from(cause);
    if (error.code() != ErrorCode.UNAUTHENTICATED) {
      close(error.message());
    }
    return failure(Errors.SASL_AUTHENTICATION_FAILED, "Authentication failed: " + error.message());
  }

  private SaslAuthenticateResponseData failure(Errors error, String message) {
    failed = true;
    return new SaslAuthenticateResponseData().setErrorCode(error.code()).setErrorMessage(message);
  }

  private void closeIfFailed() {
    if (failed) {
      var _ = channel.close();
    }
  }

  /** Returns why the connection cannot be identified by a certificate; null if it now is. */
  private @Nullable String useCertificate() {
    try {
      var principal = broker.authenticator().certificate(connection, tls.engine().getSession());
      if (principal.isPresent()) {
        return use(principal.get());
      }
      String reason = "it has neither used SASL nor presented a client certificate";
      broker.audit().rejected(connection, "none", "", reason);
      return reason;
    } catch (BrokerException e) {
      return e.error().message();
    }
  }

  /** Returns why the node cannot serve the connection; null if it now runs as the principal. */
  private @Nullable String use(Principal principal) {
    BrokerError limit = client.admit(principal);
    if (limit != null) {
      return KafkaServer.reason(limit);
    }
    if (context == null) {
      watchRevocation();
    }
    context = RequestContext.ofClient(principal, connection);
    return null;
  }

  private void watchRevocation() {
    Future<?> checks =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(
                TaskFailures.reporting(
                    "close a revoked connection",
                    () -> {
                      if (isRevoked()) {
                        close(REVOKED);
                      }
                    }),
                REVOCATION_CHECK_SECONDS,
                REVOCATION_CHECK_SECONDS,
                TimeUnit.SECONDS);
    var _ = channel.closeFuture().addListener(_ -> checks.cancel(false));
  }

  private boolean isRevoked() {
    return broker.authenticator().isRevoked(context().principal());
  }
}
