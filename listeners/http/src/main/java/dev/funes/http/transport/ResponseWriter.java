package dev.funes.http.transport;

import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.SecurityHeaders;
import dev.funes.http.web.WebResponse;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Date;
import java.util.List;
import java.util.Map;

/**
 * Writes the response to one request. Its methods block while the client is not reading, and return
 * false once the connection has closed.
 */
final class ResponseWriter {
  /** Netty copies what it sends to direct memory, so a large body is passed to it in parts. */
  private static final int PART_BYTES = 64 << 10;

  private static final Map<String, String> EVENT_HEADERS =
      Map.of("Content-Type", "text/event-stream", "X-Accel-Buffering", "no");

  private final HttpTransport transport;
  private final AcceptedClient client;
  private final Channel channel;
  private final HttpRequest request;

  ResponseWriter(HttpTransport transport, AcceptedClient client, HttpRequest request) {
    this.transport = transport;
    this.client = client;
    this.channel = client.channel();
    this.request = request;
  }

  boolean write(WebResponse.Full plain, boolean keepAlive) {
    WebResponse.Full response = Gzip.apply(plain, request.headers().get("Accept-Encoding", ""));
    byte[] body = isHead() ? new byte[0] : response.body();
    boolean isSmall = body.length <= PART_BYTES;
    HttpResponseStatus status = HttpResponseStatus.valueOf(response.status());
    HttpResponse head =
        isSmall
            ? new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body))
            : new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
    try {
      setHeaders(head.headers(), response.headers(), keepAlive);
    } catch (IllegalArgumentException e) {
      return write(HttpProblem.of(e).response(), keepAlive); // The route has set an invalid header.
    }
    if (response.status() != 204 && response.status() != 304) {
      head.headers().setInt("Content-Length", response.body().length);
    }
    return await(channel.writeAndFlush(head)) && (isSmall || (writePart(body) && end()));
  }

  /** Returns false if no events are to follow. */
  boolean startEvents() {
    HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    setHeaders(head.headers(), EVENT_HEADERS, false);
    if (!isHead() && request.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
      head.headers().set("Transfer-Encoding", "chunked");
    }
    return await(channel.writeAndFlush(head)) && !isHead();
  }

  /** Appends to the body. */
  boolean writePart(byte[] bytes) {
    if (bytes.length <= PART_BYTES) {
      return send(Unpooled.wrappedBuffer(bytes));
    }
    MemoryBudget.Share memory =
        transport
            .responses()
            .open(() -> client.close("it reads slowly, and the memory for responses is exhausted"));
    try {
      for (int start = 0; start < bytes.length; start += PART_BYTES) {
        // A count that changes shows progress. The cap keeps one response from evicting itself.
        memory.set(Math.min(bytes.length, HttpLimits.RESPONSE_BYTES_MAX / 4) - start / PART_BYTES);
        if (!send(
            Unpooled.wrappedBuffer(bytes, start, Math.min(PART_BYTES, bytes.length - start)))) {
          return false;
        }
      }
      return true;
    } finally {
      memory.close();
    }
  }

  boolean end() {
    return await(channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
  }

  private boolean send(ByteBuf bytes) {
    ChannelFuture written = channel.writeAndFlush(new DefaultHttpContent(bytes));
    return channel.isWritable() || await(written);
  }

  private boolean await(ChannelFuture written) {
    if (!written.awaitUninterruptibly(transport.limits().body().toMillis())) {
      client.close("it stopped reading a response");
    }
    return written.isSuccess();
  }

  private boolean isHead() {
    return request.method().equals(HttpMethod.HEAD);
  }

  private void setHeaders(HttpHeaders headers, Map<String, String> own, boolean keepAlive) {
    SecurityHeaders.DEFAULTS.forEach(headers::set);
    own.forEach((name, value) ->
        headers.set(
            name, name.equals(WebResponse.SET_COOKIE) ? value.lines().toList() : List.of(value)));
    headers.set("Date", DateFormatter.format(Date.from(transport.clock().instant())));
    if (!keepAlive) {
      headers.set("Connection", "close");
    } else if (!request.protocolVersion().isKeepAliveDefault()) {
      headers.set("Connection", "keep-alive");
    }
  }
}
