package dev.funes.http.transport;

import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.cluster.HostPort;
import dev.funes.http.session.SessionRoutes;
import dev.funes.http.session.Sessions;
import dev.funes.http.web.EventStream;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A second HTTP port on a real node, with its own limits and with routes that echo their input. */
final class TestServer implements AutoCloseable {
  final AtomicInteger openStreams = new AtomicInteger();
  final int port = FreePorts.pick(1).getFirst();
  final String address = "127.0.0.1:" + port;
  final HttpServer server;

  TestServer(FunesCluster cluster, HttpLimits limits, Route... more) throws IOException {
    ListenerContext node = NodeProbe.of(cluster);
    Sessions sessions = Sessions.of(node);
    List<Route> routes = new ArrayList<>(List.of(more));
    routes.addAll(SessionRoutes.of(node.broker(), sessions));
    routes.add(Route.post("/api/echo", request -> Response.of(200, "text/plain", request.body())));
    routes.add(Route.get("/api/echo/{text}", TestServer::echo));
    routes.add(
        Route.get("/api/user", request -> Response.json(request.context().principal().name())));
    routes.add(Route.get("/api/events", _ -> new Response.Events(this::greetAndWait)));
    routes.add(Route.get("/public", _ -> Response.noContent()).asPublic());
    HostPort advertised = new HostPort("advertised.example", port);
    server =
        HttpServer.start(
            node,
            new ListenerAddress(
                "http", List.of("127.0.0.1"), port, advertised, List.of("Proxy.example")),
            routes,
            sessions,
            limits);
  }

  RawHttp connect() throws IOException {
    return new RawHttp(port);
  }

  @Override
  public void close() {
    server.close();
  }

  private static Response echo(Request request) {
    return Response.json(List.of(request.path("text"), request.queryAll("q")));
  }

  private void greetAndWait(EventStream stream) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    openStreams.incrementAndGet();
    stream.whenClosed(() -> closed.complete(null));
    stream.send("hello", "1", "a\nb");
    closed.join();
    openStreams.decrementAndGet();
  }
}
