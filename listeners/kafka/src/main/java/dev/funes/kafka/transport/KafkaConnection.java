package dev.funes.kafka.transport;

import dev.funes.broker.Connection;
import dev.funes.broker.RequestContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection. Requests start in order and responses are sent in order. The connection
 * stops reading while a complete request waits, and starts no request while the client is not
 * reading its responses, so it holds bounded memory.
 *
 * <p>All state belongs to the channel's event loop.
 */
final class KafkaConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

  /** API key, version and correlation id. */
  private static final int FRAME_BYTES_MIN = 8;

  /** A larger frame is read only when the node has capacity for it. */
  private static final int UNMETERED_BYTES_MAX = 10 << 10;

  private static final int IN_FLIGHT_MAX = 1_000;

  private enum Admission {
    NOT_REQUESTED,
    WAITING,
    GRANTED
  }

  private final Channel channel;
  private final ApiTable apis;
  private final RequestContext context;
  private final int frameBytesMax;
  private final Frames frames = new Frames();
  private final Queue<Exchange> inFlight = new ArrayDeque<>();
  private final Map<Class<?>, AutoCloseable> states = new HashMap<>();
  private Admission admission = Admission.NOT_REQUESTED;

  /** The request that holds back the next one; null if none does. */
  private @Nullable Exchange current;

  private boolean pumping;

  KafkaConnection(Channel channel, ApiTable apis, Connection connection, int frameBytesMax) {
    this.channel = channel;
    this.apis = apis;
    this.context = new RequestContext(RequestContext.ANONYMOUS, connection, false);
    this.frameBytesMax = frameBytesMax;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    frames.add((ByteBuf) bytes);
    pump();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    pump();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      LOG.warn("closing the Kafka connection from {}", context.connection().host(), cause);
    }
    close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    frames.release();
    for (AutoCloseable state : states.values()) {
      try {
        state.close();
      } catch (Exception e) {
        LOG.warn("failed to release the state of a Kafka connection", e);
      }
    }
    context.connection().close();
  }

  private void pump() {
    if (pumping) {
      return; // A handler completed at once; the loop below continues.
    }
    pumping = true;
    try {
      do {
        sendCompleted();
      } while (channel.isActive() && startNext());
      channel.config().setAutoRead(admission != Admission.WAITING && !frames.hasFrame());
    } catch (RuntimeException e) {
      channel.pipeline().fireExceptionCaught(e);
    } finally {
      pumping = false;
    }
  }

  private void sendCompleted() {
    boolean sent = false;
    while (!inFlight.isEmpty() && inFlight.element().done) {
      Exchange exchange = inFlight.remove();
      if (exchange.response != null && !exchange.omitted) {
        write(exchange, exchange.response);
        sent = true;
      } else {
        exchange.afterResponse.run();
      }
    }
    if (sent) {
      channel.flush();
    }
  }

  private void write(Exchange exchange, ApiMessage response) {
    ByteBuf frame;
    try {
      frame = Responses.encode(channel.alloc(), exchange.correlationId, exchange.version, response);
    } catch (RuntimeException | Error e) {
      exchange.afterResponse.run();
      throw e;
    }
    var _ = channel.write(frame).addListener(_ -> exchange.afterResponse.run());
  }

  private boolean startNext() {
    long length = frames.nextLength();
    if (length < 0) {
      return false;
    }
    if (length < FRAME_BYTES_MIN || length > frameBytesMax) {
      return reject(
          "its frame has %d bytes; the limit is %d to %d"
              .formatted(length, FRAME_BYTES_MIN, frameBytesMax));
    }
    if (!isAdmitted(length)
        || current != null
        || inFlight.size() >= IN_FLIGHT_MAX
        || !channel.isWritable()) {
      return false;
    }
    ByteBuffer frame = frames.next();
    if (frame == null) {
      return false;
    }
    admission = Admission.NOT_REQUESTED;
    return start(frame);
  }

  private boolean isAdmitted(long length) {
    if (admission == Admission.NOT_REQUESTED && length > UNMETERED_BYTES_MAX) {
      admission = Admission.WAITING;
      context
          .connection()
          .quota()
          .whenCapacity(length, () -> update(() -> admission = Admission.GRANTED));
    }
    return admission != Admission.WAITING;
  }

  private boolean start(ByteBuffer frame) {
    short key = frame.getShort(0);
    short version = frame.getShort(2);
    int correlationId = frame.getInt(4);
    KafkaApi api = apis.find(key);
    if (api == null || !api.supports(version)) {
      if (key != ApiKeys.API_VERSIONS.id) {
        return reject("version %d of API %d is not supported".formatted(version, key));
      }
      // Every client can read version 0, and then retries with a supported version.
      begin(correlationId, (short) 0, "").complete(apis.versions(Errors.UNSUPPORTED_VERSION));
      return true;
    }
    RequestHeader header;
    AbstractRequest request;
    try {
      header = RequestHeader.parse(frame);
      request =
          AbstractRequest.parseRequest(api.key(), version, new ByteBufferAccessor(frame)).request;
    } catch (RuntimeException e) {
      return reject("its %s request is malformed".formatted(api.key().name));
    }
    Exchange exchange =
        begin(correlationId, version, Objects.requireNonNullElse(header.clientId(), ""));
    var _ =
        handle(api, exchange, request)
            .whenComplete(
                (response, failure) ->
                    update(
                        () ->
                            exchange.complete(
                                failure == null ? response : errorResponse(request, failure))));
    return true;
  }

  private Exchange begin(int correlationId, short version, String clientId) {
    Exchange exchange = new Exchange(correlationId, version, clientId);
    inFlight.add(exchange);
    current = exchange;
    return exchange;
  }

  private static CompletableFuture<? extends ApiMessage> handle(
      KafkaApi api, Exchange exchange, AbstractRequest request) {
    try {
      return api.handler().handle(exchange, request.data());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Closes the connection if the request has no error response, as with {@code acks=0}. */
  private @Nullable ApiMessage errorResponse(AbstractRequest request, Throwable failure) {
    AbstractResponse response = request.getErrorResponse(0, KafkaErrors.exception(failure));
    if (response == null) {
      close();
      return null;
    }
    return response.data();
  }

  private boolean reject(String reason) {
    LOG.info("closing the Kafka connection from {}: {}", context.connection().host(), reason);
    close();
    return false;
  }

  private void close() {
    var _ = channel.close();
  }

  /** Makes a change on the event loop, and then continues with requests and responses. */
  private void update(Runnable change) {
    if (!channel.eventLoop().inEventLoop()) {
      try {
        channel.eventLoop().execute(() -> update(change));
      } catch (RejectedExecutionException e) {
        // The listener has stopped and closed this connection.
      }
      return;
    }
    try {
      change.run();
    } catch (RuntimeException e) {
      channel.pipeline().fireExceptionCaught(e);
    }
    pump();
  }

  /** One request and its response. */
  private final class Exchange implements KafkaRequest {
    private final int correlationId;
    private final short version;
    private final String clientId;
    private volatile boolean omitted;
    private @Nullable ApiMessage response;
    private boolean done;
    private Runnable afterResponse = () -> {};

    Exchange(int correlationId, short version, String clientId) {
      this.correlationId = correlationId;
      this.version = version;
      this.clientId = clientId;
    }

    @Override
    public short version() {
      return version;
    }

    @Override
    public String clientId() {
      return clientId;
    }

    @Override
    public RequestContext context() {
      return context;
    }

    @Override
    public void proceed() {
      update(this::release);
    }

    @Override
    public void omitResponse() {
      omitted = true;
    }

    @Override
    public void afterResponse(Runnable action) {
      afterResponse = action;
    }

    @Override
    public void disconnect() {
      close();
    }

    @Override
    public <T extends AutoCloseable> T state(Class<T> type, Supplier<T> create) {
      return type.cast(states.computeIfAbsent(type, _ -> create.get()));
    }

    private void complete(@Nullable ApiMessage message) {
      response = message;
      done = true;
      release();
    }

    private void release() {
      if (equals(current)) {
        current = null;
      }
    }
  }
}
