package dev.funes.kafka.transport;

import dev.funes.broker.CommitConnection;
import dev.funes.broker.PrintableText;
import dev.funes.broker.quota.LargeRequests;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.listener.MemoryBudget;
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
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/**
 * One client connection. Requests start in order and responses are sent in order. The connection
 * stops reading while the next request cannot start, and starts no request while the client is not
 * reading its responses, so it holds bounded memory. Two {@link MemoryBudget}s bound the sum.
 *
 * <p>All state belongs to the channel's event loop.
 */
final class KafkaConnection extends ChannelInboundHandlerAdapter {
  static final int IN_FLIGHT_MAX = 1_000;

  private static final int CLIENT_ID_LENGTH_MAX = 249;
  private static final CompletableFuture<?> ENDED = CompletableFuture.completedFuture(null);

  /** An estimate for the objects around a request or a response, however small it is. */
  private static final int OVERHEAD_BYTES = 512;

  private final Channel channel;
  private final String listener;
  private final KafkaTransport transport;
  private final KafkaLogin login;
  private final MemoryBudget.Share requestMemory;
  private final MemoryBudget.Share responseMemory;
  private final IdleTimer idle;
  private final ProduceAdmission admission =
      new ProduceAdmission(this::update, () -> update(() -> reject(LargeRequests.TOO_SLOW)));
  private final KafkaFrameDecoder frames = new KafkaFrameDecoder();
  private final Queue<KafkaCall> inFlight = new ArrayDeque<>();
  private final Map<Class<?>, AutoCloseable> states = new HashMap<>();
  private @Nullable OversizedProduce oversized;
  private long inFlightBytes;
  private String clientId = "";

  /** The request that holds back the next one; null if none does. */
  private @Nullable KafkaCall current;

  private int currentApiKey;
  private boolean pumping;
  private boolean responded;
  private CommitConnection commitConnection = new CommitConnection(System.nanoTime(), false);

  /** A TLS channel stays active until it has sent its closing alert. */
  private volatile boolean closing;

  KafkaConnection(Channel channel, String listener, KafkaTransport transport, KafkaLogin login) {
    this.listener = listener;
    this.channel = channel;
    this.transport = transport;
    this.login = login;
    this.requestMemory = transport.requests().open(() -> evict("requests", "in-flight-bytes-max"));
    this.responseMemory = transport.responses().open(() -> evict("responses", "fetch-bytes-max"));
    this.idle = new IdleTimer(channel, () -> !inFlight.isEmpty() || admission.isWaiting());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    idle.start();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    idle.reset();
    if (responded && !commitConnection.answered()) {
      commitConnection = new CommitConnection(commitConnection.openedNanos(), true);
    }
    frames.add((ByteBuf) bytes);
    pump();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    pump();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    fail(cause);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    idle.stop();
    frames.release();
    admission.close();
    requestMemory.close();
    responseMemory.close();
    for (AutoCloseable state : states.values()) {
      try {
        state.close();
      } catch (Exception e) {
        fail(e);
      }
    }
    login.connection().close();
  }

  /** See {@link dev.funes.kafka.api.KafkaRequest#listener}. */
  String listener() {
    return listener;
  }

  CommitConnection commitConnection() {
    return commitConnection;
  }

  KafkaLogin login() {
    return login;
  }

  <T extends AutoCloseable> T state(Class<T> type, Supplier<T> create) {
    return type.cast(states.computeIfAbsent(type, _ -> create.get()));
  }

  /** True if no other handler, such as that of TLS, sees the bytes of a response. */
  boolean writesToSocket() {
    return equals(channel.pipeline().first());
  }

  /** Lets the request after this one start. Any thread may call. */
  void proceed(KafkaCall exchange) {
    update(() -> release(exchange));
  }

  /** Any thread may call. */
  void close() {
    closing = true;
    var _ = channel.close();
  }

  /** Any thread may call. */
  void close(String reason) {
    update(() -> {
      if (channel.isActive() && !closing) {
        var _ = reject(reason);
      }
    });
  }

  private void pump() {
    if (pumping) {
      return; // A handler completed at once; the loop below continues.
    }
    pumping = true;
    try {
      do {
        sendCompleted();
      } while (!closing && channel.isActive() && startNext());
      channel.config().setAutoRead(frames.header() == null || !(isBusy() || admission.isWaiting()));
      requestMemory.set(frames.capacityBytes() + inFlightBytes);
    } catch (RuntimeException | Error e) { // Otherwise the client would wait for a lost response.
      fail(e);
    } finally {
      pumping = false;
    }
  }

  private void sendCompleted() {
    boolean sent = false;
    while (!inFlight.isEmpty() && inFlight.element().isDone()) {
      KafkaCall exchange = inFlight.remove();
      inFlightBytes -= exchange.heapBytes;
      sent |= send(exchange);
    }
    if (sent) {
      channel.flush();
      responded = true;
    }
  }

  private boolean send(KafkaCall exchange) {
    idle.reset();
    KafkaResponseEncoder.Frame frame = encode(exchange);
    if (frame == null) {
      exchange.finish();
      return false;
    }
    long bytes = (long) frame.sizeBytes() + OVERHEAD_BYTES;
    responseMemory.add(bytes);
    var _ =
        frame
            .writeTo(channel)
            .addListener(_ -> {
              idle.reset();
              responseMemory.add(-bytes);
              exchange.finish();
            });
    return true;
  }

  private KafkaResponseEncoder.@Nullable Frame encode(KafkaCall exchange) {
    ApiMessage response = exchange.response();
    try {
      return response == null || !channel.isActive()
          ? null
          : KafkaResponseEncoder.encode(
              channel.alloc(), exchange.correlationId, exchange.version(), response);
    } catch (RuntimeException | Error e) {
      fail(e);
      return null;
    }
  }

  private boolean startNext() {
    FrameHeader header = frames.header();
    if (header == null || isBusy()) {
      return false;
    }
    String problem = header.problem(transport.apis());
    problem = problem == null ? login.problem(header) : problem;
    if (problem != null) {
      return reject(problem);
    }
    if (header.length() > FrameHeader.PRODUCE_LENGTH_MAX) {
      return skipOversized(header);
    }
    if (header.isProduce() && !admission.request(login.context(), header.length())) {
      return false;
    }
    if (admission.hasReservation()) {
      frames.allocate(header);
    }
    return frames.hasFrame() && start(header, frames.take(header), admission.end());
  }

  private boolean skipOversized(FrameHeader header) {
    OversizedProduce request = oversized == null ? new OversizedProduce(header) : oversized;
    oversized = request;
    try {
      if (!request.read(frames)) {
        return false;
      }
    } catch (IllegalArgumentException e) {
      return reject("its Produce request is too large and malformed");
    }
    oversized = null;
    if (request.response() == null) {
      return reject("its Produce request exceeds " + FrameHeader.PRODUCE_LENGTH_MAX + " bytes");
    }
    complete(begin(request.correlationId(), header.version(), 0), request.response());
    return true;
  }

  private boolean isHeldBack() {
    FrameHeader next = frames.header();
    return current != null
        && !(current.admitsSameApi() && next != null && next.apiKey() == currentApiKey);
  }

  private boolean isBusy() {
    return isHeldBack()
        || inFlight.size() >= IN_FLIGHT_MAX
        || inFlightBytes >= transport.limits().connectionBytesMax()
        || !channel.isWritable();
  }

  /** The reservation is held until the request has its result, which frees the frame. */
  private boolean start(
      FrameHeader header, ByteBuffer frame, LargeRequests.@Nullable Reservation reservation) {
    CompletableFuture<?> result =
        parseAndHandle(header, frame, reservation == null ? 0 : frame.capacity());
    if (reservation != null) {
      var _ = result.whenComplete((_, _) -> reservation.close());
    }
    return !closing;
  }

  private CompletableFuture<?> parseAndHandle(
      FrameHeader header, ByteBuffer frame, int reservedBytes) {
    int correlationId = frame.getInt(2 * Short.BYTES);
    currentApiKey = header.apiKey();
    short version = header.version();
    KafkaApi api = transport.apis().find(header.apiKey(), version);
    if (api == null) {
      // ApiVersions: every client can read version 0, and then retries with a supported version.
      complete(
          begin(correlationId, (short) 0, 0),
          transport.apis().versions(Errors.UNSUPPORTED_VERSION));
      return ENDED;
    }
    RequestReader reader = new RequestReader(frame);
    AbstractRequest request;
    try {
      String id = new RequestHeaderData(reader, api.key().requestHeaderVersion(version)).clientId();
      if (!clientId.equals(id)) {
        clientId = PrintableText.of(Objects.requireNonNullElse(id, ""), CLIENT_ID_LENGTH_MAX);
        login.connection().identity().named(clientId);
      }
      // Trailing bytes are ignored, as in Kafka, because some clients send them.
      request = reader.readRequest(api.key(), version);
    } catch (RequestReader.OverLimitException e) {
      var _ = reject("its %s request %s".formatted(api.key().name, e.getMessage()));
      return ENDED;
    } catch (RuntimeException e) {
      var _ = reject("its %s request is malformed".formatted(api.key().name));
      return ENDED;
    }
    if (request.data() instanceof ApiVersionsRequestData hello) {
      login
          .connection()
          .identity()
          .runs(hello.clientSoftwareName() + " " + hello.clientSoftwareVersion());
    }
    return handle(api, begin(correlationId, version, reader.heapBytes() - reservedBytes), request);
  }

  private KafkaCall begin(int correlationId, short version, long heapBytes) {
    KafkaCall exchange =
        new KafkaCall(this, correlationId, version, clientId, heapBytes + OVERHEAD_BYTES);
    inFlight.add(exchange);
    inFlightBytes += exchange.heapBytes;
    current = exchange;
    return exchange;
  }

  private CompletableFuture<?> handle(KafkaApi api, KafkaCall exchange, AbstractRequest request) {
    CompletableFuture<? extends ApiMessage> result;
    try {
      result = api.handler().handle(exchange, request.data());
    } catch (RuntimeException e) {
      result = CompletableFuture.failedFuture(e);
    }
    return result.whenComplete((response, failure) ->
        update(() ->
            complete(exchange, failure == null ? response : errorResponse(request, failure))));
  }

  /** Closes the connection if the request has no error response, as with {@code acks=0}. */
  private @Nullable ApiMessage errorResponse(AbstractRequest request, Throwable failure) {
    try {
      AbstractResponse response = request.getErrorResponse(0, KafkaErrors.exception(failure));
      if (response != null) {
        return response.data();
      }
      close();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
    return null;
  }

  private void complete(KafkaCall exchange, @Nullable ApiMessage response) {
    exchange.complete(response);
    release(exchange);
  }

  private void release(KafkaCall exchange) {
    if (exchange.equals(current)) {
      current = null;
    }
  }

  /**
   * Frees the memory at once if it can, because the event loop may read much more before a task.
   */
  private void evict(String what, String setting) {
    if (!channel.eventLoop().inEventLoop()) {
      update(() -> evict(what, setting));
      return;
    }
    var _ =
        reject(
            "the %s of all connections exceed their memory limit, which follows from %s"
                .formatted(what, setting));
    frames.release();
  }

  private boolean reject(String reason) {
    transport.log().closed(login.connection().host(), clientId, reason, null);
    close();
    return false;
  }

  private void fail(Throwable cause) {
    if (!(cause instanceof IOException)) {
      transport.log().closed(login.connection().host(), clientId, "internal error", cause);
    }
    close();
  }

  /**
   * Makes a change on the event loop, and then continues with requests and responses. A change from
   * outside this connection's pump becomes a task, so that connections never run inside each other.
   */
  private void update(Runnable change) {
    if (channel.eventLoop().inEventLoop() && pumping) {
      change.run();
      return;
    }
    try {
      channel
          .eventLoop()
          .execute(() -> {
            change.run();
            pump();
          });
    } catch (RejectedExecutionException e) {
      // The listener has stopped and closed this connection.
    }
  }
}
