package dev.funes.http.transport;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.http.session.Credentials;
import dev.funes.http.session.Sessions;
import dev.funes.http.session.SiteChecks;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Route;
import dev.funes.http.web.Router;
import dev.funes.listener.Acceptor;
import dev.funes.listener.Client;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import dev.funes.listener.Protocol;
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

  private final Transport transport;
  private final ServerPort port;

  private HttpServer(Transport transport, ServerPort port) {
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
      List<Route> routes,
      Sessions sessions,
      HttpLimits limits)
      throws IOException {
    Transport transport =
        new Transport(
            new Router(routes),
            new SiteChecks(address),
            limits,
            Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("funes-http-request").factory()),
            new AtomicLong(),
            new MemoryBudget(HttpLimits.RESPONSE_BYTES_MAX),
            new CloseLog(PROTOCOL, node.clock()),
            new CompletableFuture<>());
    Protocol protocol =
        new Protocol() {
          @Override
          public void serve(Client client) {
            open(client, null);
          }

          @Override
          public void rejectPlaintext(Client client) {
            open(
                client,
                new Problem(400, "TLS_REQUIRED", "this port requires TLS; use https://", "", 0));
          }

          private void open(Client client, @Nullable Problem rejection) {
            Credentials credentials = new Credentials(node.broker(), sessions, client);
            new HttpConnection(transport, client, credentials, rejection).start();
          }
        };
    Acceptor acceptor = new Acceptor(node.broker(), address.listener(), transport.log(), protocol);
    return new HttpServer(transport, ServerPort.open(PROTOCOL, address, acceptor::accept));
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
