package dev.funes.aws.transport;

import dev.funes.aws.api.AwsException;
import dev.funes.aws.auth.RequestAuthenticator;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.MemoryBudget;
import dev.funes.listener.ProtocolConnection;
import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests of one connection, and serves one at a time. It keeps reading during a long
 * poll, to notice when the client leaves.
 */
final class AwsConnection extends ProtocolConnection {
  /** Escaping can triple the largest message. */
  static final int BODY_BYTES_MAX = 4 << 20;

  private static final int HEAD_BYTES_MAX = 16 << 10;
  private static final int HEAD_OVERHEAD_BYTES = 1 << 10;
  private static final int IDLE_TICKS_MAX = 120_000 / TICK_MILLIS;
  private static final int REQUEST_TICKS_MAX = 30_000 / TICK_MILLIS;

  private final AwsTransport transport;
  private final SocketChannel channel;
  private final RequestAuthenticator authenticator;
  private final AwsSession session;
  private final SocketOutput output;

  /** What has arrived of pipelined requests. */
  private final ArrayDeque<Object> unread = new ArrayDeque<>();

  private @Nullable AwsHttpExchange exchange;
  private @Nullable ByteArrayOutputStream body;
  private long heldBytes;
  private int ticksLeft = IDLE_TICKS_MAX;
  private boolean serving;
  private boolean stopping;
  private boolean discarding;

  AwsConnection(AwsTransport transport, AcceptedClient client, MemoryBudget budget) {
    super(client, budget);
    this.transport = transport;
    this.channel = client.channel();
    this.output = new SocketOutput(outputContext());
    this.authenticator = new RequestAuthenticator(transport.node(), client);
    this.session = new AwsSession(transport.gateway(), client);
    var limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(HEAD_BYTES_MAX)
            .setMaxHeaderSize(HEAD_BYTES_MAX)
            .setMaxChunkSize(64 << 10);
    channel.pipeline().addLast(new HttpServerCodec(limits));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    run(() -> unread.add(message));
  }

  @Override
  protected boolean proceed() {
    while (!serving && !large.isWaiting() && !unread.isEmpty()) {
      read(unread.remove());
    }
    return unread.isEmpty() && !large.isWaiting();
  }

  @Override
  protected boolean hasPartialInput() {
    return body != null;
  }

  @Override
  protected long heldBytes() {
    return heldBytes + output.heldBytes();
  }

  @Override
  protected void tick() {
    if (!large.isWaiting() && --ticksLeft < 0) {
      closeSocket();
    }
  }

  @Override
  protected void shutDown() {
    stopping = true;
    if (exchange == null) {
      closeSocket();
    } else {
      exchange.abandon();
    }
  }

  @Override
  protected CompletableFuture<?> release() {
    discarding = true;
    unread.forEach(ReferenceCountUtil::release);
    unread.clear();
    if (exchange != null) {
      exchange.abandon();
    }
    return session.close();
  }

  private void read(Object message) {
    try {
      if (!discarding && message instanceof HttpRequest request) {
        begin(request);
      }
      if (!discarding
          && message instanceof HttpContent content
          && exchange != null
          && body != null) {
        append(exchange, body, content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    exchange = new AwsHttpExchange(transport, client, request);
    AwsException problem = problem(request);
    if (problem != null) {
      rejectUnread(exchange, problem);
      return;
    }
    body = new ByteArrayOutputStream();
    ticksLeft = REQUEST_TICKS_MAX;
    if (HttpUtil.is100ContinueExpected(request)) {
      var _ =
          channel.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private static @Nullable AwsException problem(HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      return new AwsException(
          400,
          "MalformedHttpRequest",
          "the request must be HTTP/1.1, with at most %d bytes each in its first line and its headers"
              .formatted(HEAD_BYTES_MAX));
    }
    if (!Set.of("GET", "POST").contains(request.method().name())) {
      return new AwsException(405, "MethodNotAllowed", "the method must be POST or GET");
    }
    return HttpUtil.getContentLength(request, 0L) > BODY_BYTES_MAX ? tooLarge() : null;
  }

  private void append(AwsHttpExchange current, ByteArrayOutputStream bytes, HttpContent content) {
    int size = bytes.size() + content.content().readableBytes();
    if (content.decoderResult().isFailure()) {
      rejectUnread(
          current,
          new AwsException(
              400, "MalformedHttpRequest", "the chunked encoding of the body is not valid"));
      return;
    }
    if (size > BODY_BYTES_MAX) {
      rejectUnread(current, tooLarge());
      return;
    }
    bytes.writeBytes(ByteBufUtil.getBytes(content.content()));
    heldBytes = HEAD_OVERHEAD_BYTES + 2L * size; // Its parameters take as much again.
    if (!(content instanceof LastHttpContent)) {
      long declared = HttpUtil.getContentLength(current.request(), (long) BODY_BYTES_MAX);
      large.announceUnauthenticated(HEAD_OVERHEAD_BYTES + 2 * declared);
    } else {
      large.received();
      body = null;
      serving = true;
      ticksLeft = Integer.MAX_VALUE;
      var _ =
          current
              .run(bytes.toByteArray(), authenticator, session)
              .thenAccept(response -> execute(() -> respond(current, response)));
    }
  }

  private void respond(AwsHttpExchange current, FullHttpResponse response) {
    if (!channel.isActive()) {
      return;
    }
    boolean keepAlive = !stopping && HttpUtil.isKeepAlive(current.request());
    HttpUtil.setKeepAlive(response.headers(), current.request().protocolVersion(), keepAlive);
    heldBytes = 0;
    large.passedOn();
    ticksLeft = IDLE_TICKS_MAX;
    byte[] content =
        ByteBufUtil.getBytes(response.content(), 0, response.content().readableBytes(), false);
    if (output.isLarge(content)) {
      var _ =
          channel.write(
              new DefaultHttpResponse(
                  response.protocolVersion(), response.status(), response.headers()));
      output.writeBody(content, true, SocketOutput.BodyFraming.NONE);
      output.whenSent(() -> finish(LastHttpContent.EMPTY_LAST_CONTENT, keepAlive));
    } else {
      heldBytes = content.length;
      finish(response, keepAlive);
    }
  }

  private void finish(LastHttpContent last, boolean keepAlive) {
    var _ =
        channel
            .writeAndFlush(last)
            .addListener(written ->
                run(() -> {
                  serving = false;
                  exchange = null;
                  heldBytes = 0;
                  if (!written.isSuccess() || !keepAlive || stopping) {
                    discarding = true;
                    closeSocket();
                  }
                }));
  }

  private void rejectUnread(AwsHttpExchange current, AwsException problem) {
    large.received();
    large.passedOn();
    discarding = true;
    body = null;
    heldBytes = 0;
    FullHttpResponse response = current.reject(problem);
    HttpUtil.setKeepAlive(response, false);
    var _ = channel.writeAndFlush(response);
    closeSoon();
  }

  private static AwsException tooLarge() {
    return new AwsException(
        413,
        "RequestEntityTooLarge",
        "the body of a request must have at most " + BODY_BYTES_MAX + " bytes");
  }
}
