package dev.funes.http.transport;

import dev.funes.broker.Connection;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.RequestContext;
import dev.funes.http.web.EventStream;
import dev.funes.http.web.Json;
import dev.funes.http.web.Problem;
import dev.funes.http.web.Request;
import dev.funes.http.web.Response;
import dev.funes.http.web.Route;
import dev.funes.http.web.Router;
import dev.funes.security.Principal;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Accepts HTTP connections on one port. */
public final class HttpServer implements Listener.Running {
  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("funes-http", true), NioIoHandler.newFactory());

  private HttpServer() {}

  /** Listens on every bind address. */
  public static HttpServer start(ListenerContext node, ListenerAddress address, List<Route> routes)
      throws IOException {
    if (node.broker().nodeSecurity().isPresent()) {
      throw new IOException("the HTTP listener does not support security");
    }
    HttpServer server = new HttpServer();
    Router router = new Router(routes);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(server.loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    Connection connection =
                        node.broker()
                            .connect(
                                address.listener(),
                                channel.remoteAddress().getAddress().getHostAddress());
                    var _ = channel.closeFuture().addListener(_ -> connection.close());
                    channel
                        .pipeline()
                        .addLast(
                            new HttpServerCodec(),
                            new HttpObjectAggregator(4 << 20),
                            new SimpleChannelInboundHandler<FullHttpRequest>() {
                              @Override
                              protected void channelRead0(
                                  ChannelHandlerContext context, FullHttpRequest request) {
                                byte[] body = ByteBufUtil.getBytes(request.content());
                                Thread.startVirtualThread(
                                    () -> serve(channel, router, connection, request, body));
                              }
                            });
                  }
                });
    for (String host : address.bindHosts()) {
      bootstrap.bind(host, address.port()).syncUninterruptibly();
    }
    return server;
  }

  private static void serve(
      SocketChannel channel,
      Router router,
      Connection connection,
      HttpRequest request,
      byte[] body) {
    Response response;
    try {
      QueryStringDecoder uri = new QueryStringDecoder(request.uri());
      Router.Match match = router.match(request.method().name(), uri.rawPath());
      response =
          match
              .route()
              .handler()
              .handle(
                  new Request(
                      RequestContext.ofClient(Principal.ANONYMOUS, connection),
                      match.parameters(),
                      uri.parameters(),
                      request.headers().entries(),
                      body));
    } catch (RuntimeException e) {
      response = Problem.of(e).response();
    }
    switch (response) {
      case Response.Full full -> {
        var out =
            new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                HttpResponseStatus.valueOf(full.status()),
                Unpooled.wrappedBuffer(full.body()));
        dev.funes.http.web.SecurityHeaders.DEFAULTS.forEach(out.headers()::set);
        full.headers().forEach(out.headers()::set);
        out.headers().set("Content-Length", full.body().length);
        var _ = channel.writeAndFlush(out);
      }
      case Response.Events events -> {
        var out = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        out.headers().set("Content-Type", "text/event-stream").set("Connection", "close");
        var _ = channel.writeAndFlush(out);
        EventStream stream =
            new EventStream() {
              @Override
              public boolean send(String event, @Nullable String id, Object data) {
                String text =
                    "event: "
                        + event
                        + (id == null ? "" : "\nid: " + id)
                        + "\ndata: "
                        + new String(Json.write(data), StandardCharsets.UTF_8)
                        + "\n\n";
                return channel
                    .writeAndFlush(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8))
                    .awaitUninterruptibly()
                    .isSuccess();
              }

              @Override
              public void whenClosed(Runnable action) {
                var _ = channel.closeFuture().addListener(_ -> action.run());
              }
            };
        try {
          events.source().accept(stream);
        } catch (RuntimeException e) {
          stream.send("problem", null, Problem.of(e).document());
        }
        var _ = channel.close();
      }
    }
  }

  @Override
  public void announceShutdown() {}

  @Override
  public void close() {
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(2_000);
  }
}
