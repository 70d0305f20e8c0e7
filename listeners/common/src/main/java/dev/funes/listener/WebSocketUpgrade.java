package dev.funes.listener;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.PrintableText;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.util.ReferenceCountUtil;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Performs the WebSocket handshake if a connection starts with a GET request. */
final class WebSocketUpgrade extends ChannelInboundHandlerAdapter {
  private static final int LINE_BYTES_MAX = 4 << 10;
  private static final int HEADER_BYTES_MAX = 16 << 10;
  private static final int SHOWN_LENGTH_MAX = 100;
  private static final String VERSION = "13";

  /** RFC 6455 appends this to the client's key. */
  private static final String KEY_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  private final WebSockets settings;
  private final AcceptedClient client;
  private final MemoryBudget memory;
  private @Nullable HttpRequestDecoder decoder;
  private boolean responded;

  WebSocketUpgrade(WebSockets settings, AcceptedClient client, MemoryBudget memory) {
    this.settings = settings;
    this.client = client;
    this.memory = memory;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (decoder == null) {
      recognize(context, (ByteBuf) message);
      return;
    }
    if (message instanceof HttpRequest request && !responded) {
      responded = true;
      respond(context, request, decoder);
    }
    ReferenceCountUtil.release(message);
  }

  private void recognize(ChannelHandlerContext context, ByteBuf bytes) {
    ChannelPipeline pipeline = context.pipeline();
    if (!bytes.isReadable()) {
      bytes.release();
    } else if (bytes.getByte(bytes.readerIndex()) == 'G') {
      decoder = new HttpRequestDecoder(LINE_BYTES_MAX, HEADER_BYTES_MAX, LINE_BYTES_MAX);
      var inFront = new ChannelInboundHandlerAdapter();
      pipeline.addBefore(context.name(), null, inFront).addBefore(context.name(), null, decoder);
      pipeline.context(inFront).fireChannelRead(bytes);
      pipeline.remove(inFront);
    } else {
      pipeline.remove(this);
      context.fireChannelRead(bytes);
    }
  }

  private void respond(
      ChannelHandlerContext context, HttpRequest request, HttpRequestDecoder http) {
    HttpHeaders headers = request.headers();
    String key = headers.get("Sec-WebSocket-Key");
    String origin = headers.get("Origin");
    List<String> offered =
        headers.getAll("Sec-WebSocket-Protocol").stream()
            .flatMap(list -> Arrays.stream(list.split(",")))
            .map(String::strip)
            .toList();
    Optional<String> chosen =
        settings.subprotocols().stream().filter(offered::contains).findFirst();
    if (request.decoderResult().isFailure()) {
      reject(
          context,
          "400 Bad Request",
          "the request is not valid HTTP, or its first line exceeds %d bytes, or its headers %d"
              .formatted(LINE_BYTES_MAX, HEADER_BYTES_MAX));
    } else if (key == null
        || !headers.containsValue("Upgrade", "websocket", true)
        || !VERSION.equals(headers.get("Sec-WebSocket-Version"))) {
      reject(
          context, "426 Upgrade Required", "this port serves HTTP only for WebSocket version 13");
    } else if (!settings.allows(origin, headers.get("Host", ""))) {
      reject(
          context,
          "403 Forbidden",
          "the origin %s is not listed in the node's %s"
              .formatted(
                  PrintableText.of(String.valueOf(origin), SHOWN_LENGTH_MAX),
                  settings.originsKey()));
    } else if (chosen.isEmpty() && !offered.isEmpty()) {
      reject(
          context, "400 Bad Request", "the subprotocol must be one of " + settings.subprotocols());
    } else {
      String response =
          "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
              + ("Sec-WebSocket-Accept: " + accept(key) + "\r\n")
              + chosen.map(name -> "Sec-WebSocket-Protocol: " + name + "\r\n").orElse("")
              + "\r\n";
      var _ = context.writeAndFlush(Unpooled.copiedBuffer(response, UTF_8));
      context
          .pipeline()
          .addAfter(context.name(), null, new WebSocketStream(client, settings.prefersText()))
          .replace(this, null, new WebSocket13FrameEncoder(false));
      context
          .pipeline()
          .addAfter(
              context.pipeline().context(http).name(),
              null,
              new WebSocketStream.Decoder(client, memory))
          .replace(http, null, new WebSocketFragmenter());
    }
  }

  private void reject(ChannelHandlerContext context, String status, String reason) {
    client.log(reason, null);
    String body = reason + "\n";
    String response =
        ("HTTP/1.1 " + status + "\r\nConnection: close\r\nSec-WebSocket-Version: " + VERSION)
            + "\r\nContent-Type: text/plain; charset=utf-8\r\nX-Content-Type-Options: nosniff"
            + ("\r\nContent-Length: " + body.getBytes(UTF_8).length + "\r\n\r\n" + body);
    var _ =
        context
            .writeAndFlush(Unpooled.copiedBuffer(response, UTF_8))
            .addListener(ChannelFutureListener.CLOSE);
  }

  private static String accept(String key) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-1").digest((key + KEY_SUFFIX).getBytes(UTF_8));
      return Base64.getEncoder().encodeToString(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
