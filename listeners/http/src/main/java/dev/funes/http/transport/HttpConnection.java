package dev.funes.http.transport;

import dev.funes.http.session.HttpCredentials;
import dev.funes.http.web.HttpProblem;
import dev.funes.listener.AcceptedClient;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the requests of one connection, one at a time, and starts an {@link HttpCall} for each. The
 * exchange calls the package-private methods from its own thread; the rest runs on the event loop.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
  /** How long the rest of a rejected request is discarded. */
  private static final Duration LINGER = Duration.ofSeconds(5);

  private enum State {
    IDLE,
    READING_HEAD,
    SERVING,
    CLOSING
  }

  private final HttpTransport transport;
  private final AcceptedClient client;
  private final SocketChannel channel;
  private final HttpCredentials credentials;
  private final @Nullable HttpProblem rejection;
  private final RequestDecoder decoder = new RequestDecoder(this::inputArrived);
  private final CompletableFuture<Void> inputEnded = new CompletableFuture<>();
  private State state = State.IDLE;
  private @Nullable Future<?> timeout;

  /** Null unless a body is being read. */
  private @Nullable RequestBody body;

  private volatile boolean isOverdue;

  /**
   * @param rejection the response to any request; null to serve requests
   */
  HttpConnection(
      HttpTransport transport,
      AcceptedClient client,
      HttpCredentials credentials,
      @Nullable HttpProblem rejection) {
    this.transport = transport;
    this.client = client;
    this.channel = client.channel();
    this.credentials = credentials;
    this.rejection = rejection;
  }

  /** Call this on the event loop. */
  void start() {
    channel.config().setAllowHalfClosure(true); // A client may stop sending and await the response.
    channel.pipeline().addLast(new HttpResponseEncoder(), decoder, this);
    client.whenOverdue(_ -> overdue());
    var _ =
        channel
            .closeFuture()
            .addListener(_ -> {
              state = State.CLOSING;
              endInput();
              cancelTimeout();
              client.connection().close();
            });
    awaitRequest();
  }

  /** Completes when the client has closed its side of the connection. */
  CompletableFuture<Void> inputEnded() {
    return inputEnded;
  }

  boolean isReusable() {
    return !isOverdue && !inputEnded.isDone() && !transport.stopping().isDone();
  }

  /** Starts to read the body of the current request. */
  void read(RequestBody target, boolean sendContinue) {
    Runnable start =
        () -> {
          body = target;
          if (inputEnded.isDone()) {
            failBody(incomplete());
            return;
          }
          if (sendContinue) {
            var _ =
                channel.writeAndFlush(
                    new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
          }
          Duration limit = transport.limits().body();
          after(limit, () -> failBody(RequestChecks.timeout("the body", limit)));
          resumeDecoder();
        };
    if (!onEventLoop(start)) {
      target.fail(incomplete());
    }
  }

  /**
   * Continues after the response has been written.
   *
   * @param isFullyRead false if the client may still be sending the request
   */
  void finish(boolean keepAlive, boolean isFullyRead) {
    var _ =
        onEventLoop(() -> {
          if (state == State.CLOSING || inputEnded.isDone()) {
            close();
          } else if (keepAlive && !isOverdue) {
            awaitRequest();
            resumeDecoder();
          } else if (isFullyRead && !decoder.hasUnreadBytes()) {
            close();
          } else {
            linger();
          }
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (message instanceof HttpRequest request) {
        if (state == State.READING_HEAD) {
          serve(request, rejection != null ? rejection : RequestChecks.problem(request));
        }
      } else if (message instanceof HttpContent content && body != null) {
        append(body, content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      endInput();
      if (state != State.SERVING) {
        close();
      }
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (!(cause instanceof IOException)) {
      transport.log().closed(client.connection().host(), "", "an unexpected failure", cause);
    }
    close();
  }

  private void awaitRequest() {
    state = State.IDLE;
    after(transport.limits().idle(), this::close);
  }

  private void inputArrived() {
    if (state == State.IDLE) {
      state = State.READING_HEAD;
      Duration limit = transport.limits().head();
      after(
          limit,
          () ->
              serve(
                  new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"),
                  RequestChecks.timeout("the headers", limit)));
    }
  }

  private void serve(HttpRequest request, @Nullable HttpProblem problem) {
    state = State.SERVING;
    decoder.pause();
    cancelTimeout();
    HttpCall exchange = new HttpCall(transport, this, client, credentials, request);
    try {
      transport.threads().execute(() -> exchange.run(problem));
    } catch (RejectedExecutionException e) {
      close(); // The node is stopping.
    }
  }

  private void append(RequestBody target, HttpContent content) {
    if (content.decoderResult().isFailure()) {
      target.fail(HttpProblem.invalid("body", "the chunked encoding of the body is not valid"));
    } else {
      target.append(content.content(), content instanceof LastHttpContent);
    }
    if (target.result().isDone()) {
      stopBody();
    }
  }

  private void failBody(HttpProblem problem) {
    if (body != null) {
      body.fail(problem);
      stopBody();
    }
  }

  private void stopBody() {
    body = null;
    decoder.pause();
    cancelTimeout();
  }

  private void endInput() {
    inputEnded.complete(null);
    failBody(incomplete());
  }

  /** Health checks and login pages never take a slot, so this is no error. */
  private void overdue() {
    isOverdue = true;
    if (state != State.SERVING || body != null || !channel.isWritable()) {
      close();
    }
  }

  /**
   * Closing with unread input would reset the connection, and the client could lose the response.
   */
  private void linger() {
    state = State.CLOSING;
    channel.pipeline().remove(decoder);
    channel.config().setAutoRead(true);
    if (client.tls() == null) {
      var _ = channel.shutdownOutput();
    }
    after(LINGER, this::close);
  }

  private void resumeDecoder() {
    decoder.resume(channel.pipeline().context(decoder));
  }

  private void close() {
    state = State.CLOSING;
    var _ = channel.close();
  }

  private void after(Duration delay, Runnable action) {
    cancelTimeout();
    timeout = channel.eventLoop().schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
  }

  /** Returns false if the event loop has stopped. */
  private boolean onEventLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private static HttpProblem incomplete() {
    return HttpProblem.invalid("body", "the connection ended before the body was complete");
  }
}
