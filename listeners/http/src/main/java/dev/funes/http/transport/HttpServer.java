package dev.funes.http.transport;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.http.session.ConsoleSessions;
import dev.funes.http.session.HttpCredentials;
import dev.funes.http.session.SiteChecks;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.HttpRoute;
import dev.funes.http.web.HttpRouter;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.CloseLog;
import dev.funes.listener.ConnectionAcceptor;
import dev.funes.listener.MemoryBudget;
import dev.funes.listener.ProtocolHandler;
import dev.funes.listener.ServerPort;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Accepts HTTP connections on one port. */
public final class HttpServer implements Listener.Running {
  private static final String PROTOCOL = "HTTP";

  /** How long requests in flight may delay a shutdown. */
  private static final int FINISH_MILLIS_MAX = 2_000;

  private final HttpTransport transport;
  private final ServerPort port;

  private HttpServer(HttpTransport transport, ServerPort port) {
    this.transport = transport;
    this.port = port;
  }

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static HttpServer start(
      ListenerContext node,
      ListenerAddress address,
      List<HttpRoute> routes,
      ConsoleSessions sessions,
      HttpLimits limits)
      throws IOException {
    HttpTransport transport =
        new HttpTransport(
            node.broker(),
            new HttpRouter(routes),
            new SiteChecks(address, sessions.publicHosts()),
            limits,
            Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("funes-http-request").factory()),
            new AtomicLong(),
            new MemoryBudget(HttpLimits.RESPONSE_BYTES_MAX),
            new CloseLog(PROTOCOL, node.clock().steady()),
            node.clock(),
            new CompletableFuture<>());
    ProtocolHandler protocol =
        new ProtocolHandler() {
          @Override
          public void serve(AcceptedClient client) {
            open(client, null);
          }

          @Override
          public void rejectPlaintext(AcceptedClient client) {
            open(
                client,
                new HttpProblem(
                    400, "TLS_REQUIRED", "this port requires TLS; use https://", "", 0));
          }

          private void open(AcceptedClient client, @Nullable HttpProblem rejection) {
            HttpCredentials credentials = new HttpCredentials(node.broker(), sessions, client);
            new HttpConnection(transport, client, credentials, rejection).start();
          }
        };
    ConnectionAcceptor acceptor =
        new ConnectionAcceptor(node.broker(), address.listener(), transport.log(), protocol);
    return new HttpServer(transport, ServerPort.open(PROTOCOL, node, address, acceptor::accept));
  }

  /** Ends the event streams, and rejects new requests. */
  @Override
  public void announceShutdown() {
    transport.stopping().complete(null);
  }

  /**
   * Handlers are not interrupted, because an interrupt would close a file that they are reading.
   */
  @Override
  public void close() {
    announceShutdown();
    transport.threads().shutdown();
    try {
      var _ = transport.threads().awaitTermination(FINISH_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    port.close();
  }
}
