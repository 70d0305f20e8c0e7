package dev.funes.kafka.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.BrokerConnection;
import dev.funes.broker.PeerClient;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.quota.ConnectionQuota;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Flow control, timeouts and logging, on channels whose time and handlers the test controls. */
final class KafkaConnectionTest {
  private static final int MIB = 1 << 20;
  private static final BrokerLimits LIMITS =
      new BrokerLimits(MIB, MIB, 2 * MIB, 100, 4 * MIB, 4 * MIB, 1);

  private record Call(KafkaRequest request, CompletableFuture<ApiMessage> response) {}

  @RegisterExtension final CapturedLog log = new CapturedLog();

  private final List<Call> calls = new ArrayList<>();
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private final NodeLoad load = new NodeLoad(LIMITS);
  private Instant now = Instant.EPOCH;
  private final KafkaTransport transport =
      new KafkaTransport(
          new ApiTable(
              List.of(
                  KafkaApi.of(
                      ApiKeys.PRODUCE,
                      3,
                      9,
                      ProduceRequestData.class,
                      (request, _) -> handle(request))),
              (_, _) -> true),
          LIMITS,
          new MemoryBudget(8 * MIB),
          new MemoryBudget(8 * MIB),
          new CloseLog(KafkaServer.PROTOCOL, () -> now));

  @AfterEach
  void closedConnectionsHoldNothing() {
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertThat(transport.requests().bytes()).isZero();
    assertThat(transport.responses().bytes()).isZero();
  }

  @Test
  void aLengthFieldAloneHoldsNoMemory() {
    EmbeddedChannel channel = connect();
    send(
        channel,
        ByteBuffer.allocate(8)
            .putInt(FrameHeader.LENGTH_MAX)
            .putShort((short) 0)
            .putShort((short) 9)
            .array());

    assertThat(channel.isOpen()).isTrue();
    assertThat(transport.requests().bytes()).isZero();
  }

  @Test
  void readsOfOneByteShareABuffer() {
    EmbeddedChannel channel = connect();
    byte[] frame = produce(0, 5_000);
    for (int i = 0; i < frame.length - 1; i++) {
      channel.writeInbound(Unpooled.buffer(4_096).writeByte(frame[i]));
    }
    assertThat(transport.requests().bytes()).isEqualTo(2 * 4_096);

    send(channel, new byte[] {frame[frame.length - 1]});
    assertThat(calls).hasSize(1);
  }

  @Test
  void responsesKeepTheOrderOfRequests() {
    EmbeddedChannel channel = connect();
    send(channel, produce(0, 0));
    send(channel, produce(1, 0));
    assertThat(calls).hasSize(1);
    assertThat(channel.config().isAutoRead()).isFalse();

    calls.getFirst().request.proceed();
    channel.runPendingTasks();
    respond(channel, 1, 0);
    assertThat(correlationIds(channel)).isEmpty();

    calls.getFirst().response.completeExceptionally(Errors.NOT_LEADER_OR_FOLLOWER.exception());
    channel.runPendingTasks();
    assertThat(correlationIds(channel)).containsExactly(0, 1);
  }

  @Test
  void readingStopsAtTheBytesInFlightOfAConnection() {
    EmbeddedChannel channel = connect();
    for (int i = 0; i < 3; i++) {
      send(channel, produce(i, MIB / 2)); // The padding is counted twice: in the frame, and parsed.
      calls.getLast().request.proceed();
      channel.runPendingTasks();
    }
    assertThat(calls).hasSize(2);
    assertThat(channel.config().isAutoRead()).isFalse();

    respond(channel, 0, 0);
    assertThat(calls).hasSize(3);
  }

  @Test
  void readingStopsAtABadLengthBehindARequestInFlight() {
    EmbeddedChannel channel = connect();
    send(channel, produce(0, 0));
    send(channel, ByteBuffer.allocate(100).putInt(Integer.MAX_VALUE).array());
    assertThat(channel.config().isAutoRead()).isFalse();

    respond(channel, 0, 0);
    assertThat(correlationIds(channel)).containsExactly(0);
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void onlyProduceWaitsForCapacityAndAClosedConnectionNeverStarts() {
    ConnectionQuota other = new ConnectionQuota(load);
    other.begin(LIMITS.inFlightBytesMax());
    EmbeddedChannel closing = connect();
    EmbeddedChannel staying = connect();
    EmbeddedChannel asking = connect();
    send(closing, produce(0, 20_000));
    send(staying, produce(0, 20_000));
    send(
        asking,
        KafkaSocket.frame(
            padded(
                new ApiVersionsRequestData()
                    .setClientSoftwareName("a")
                    .setClientSoftwareVersion("1"),
                20_000),
            3,
            0,
            ""));
    assertThat(correlationIds(asking)).containsExactly(0);
    assertThat(staying.config().isAutoRead()).isFalse();
    assertThat(calls).isEmpty();

    var _ = closing.close();
    other.end(LIMITS.inFlightBytesMax());
    channels.forEach(EmbeddedChannel::runPendingTasks);
    assertThat(calls).hasSize(1);
    respond(staying, 0, 0);
    assertThat(correlationIds(staying)).containsExactly(0);
  }

  @Test
  void stalledRequestsAreEvictedAboveTheSharedLimit() {
    EmbeddedChannel idle = connect();
    byte[] half = Arrays.copyOf(produce(0, MIB + MIB / 2), MIB);
    for (int i = 0; i < 20; i++) {
      send(connect(), half);
      assertThat(transport.requests().bytes()).isLessThanOrEqualTo(8 * MIB);
    }

    assertThat(channels.stream().filter(EmbeddedChannel::isOpen))
        .hasSize(1 + 8)
        .contains(idle, channels.getLast());
    assertThat(log.lines.getFirst()).contains("in-flight-bytes-max");
  }

  @Test
  void clientsThatDoNotReadAreEvictedAboveTheSharedLimit() {
    AtomicInteger released = new AtomicInteger();
    for (int i = 0; i < 20; i++) {
      EmbeddedChannel channel = connect();
      channel
          .pipeline()
          .addFirst(
              new ChannelOutboundHandlerAdapter() {
                @Override
                public void flush(ChannelHandlerContext ctx) {} // The socket takes nothing.
              });
      send(channel, produce(0, 0));
      calls.getLast().request.afterResponse(released::incrementAndGet);
      respond(channel, i, MIB);
      send(channel, produce(1, 0));
      assertThat(calls).as("the next request waits").hasSize(i + 1);
      assertThat(channel.config().isAutoRead()).isFalse();
      assertThat(transport.responses().bytes()).isLessThanOrEqualTo(8 * MIB);
    }

    assertThat(channels.stream().filter(EmbeddedChannel::isOpen)).hasSize(7);
    assertThat(released).hasValue(13);
    assertThat(log.lines.getFirst()).contains("fetch-bytes-max");
  }

  @Test
  void aResponseForAClosedConnectionIsReleased() {
    AtomicInteger released = new AtomicInteger();
    EmbeddedChannel channel = connect();
    send(channel, produce(0, 0));
    calls.getFirst().request.afterResponse(released::incrementAndGet);
    var _ = channel.close();

    respond(channel, 0, 0);
    assertThat(released).hasValue(1);
  }

  @Test
  void aConnectionIsIdleOnlyWhileItDoesNotWaitForTheNode() {
    EmbeddedChannel channel = connect();
    advance(channel, IdleTimer.TIMEOUT.minusSeconds(1));
    send(channel, produce(0, 0));
    advance(channel, IdleTimer.TIMEOUT.multipliedBy(3));
    respond(channel, 0, 0);
    advance(channel, IdleTimer.TIMEOUT.minusSeconds(1));
    assertThat(channel.isOpen()).isTrue();

    advance(channel, Duration.ofSeconds(1));
    assertThat(channel.isOpen()).isFalse();
    assertThat(log.lines).isEmpty();
  }

  @Test
  void theLogSaysWhatTheClientSent() {
    send(connect(), HexFormat.of().parseHex("1603010200010001fc0303"));
    send(connect(), "GET / HTTP/1.1\r\n".getBytes(US_ASCII));
    send(connect(), HexFormat.of().parseHex("ffffffff"));
    EmbeddedChannel named = connect();
    send(
        named,
        KafkaSocket.frame(
            new ApiVersionsRequestData(), 0, 0, "a\n\u001b[2J{}%s" + "x".repeat(30_000)));
    send(named, HexFormat.of().parseHex("0000000a00000063"));

    assertThat(log.lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("TLS"),
            line -> assertThat(line).contains("HTTP"),
            line ->
                assertThat(line)
                    .endsWith(
                        "a request must have 8 to 8454144 bytes, or up to 104857600 for Produce, has -1"),
            line ->
                assertThat(line)
                    .contains("\"a??[2J{}%sxxx")
                    .endsWith("version 99 of API Produce is not supported")
                    .hasSizeLessThan(400));
  }

  @Test
  void badClientsCannotFloodTheLog() {
    for (int i = 0; i < 50; i++) {
      send(connect(), new byte[4]);
    }
    assertThat(log.lines).hasSize(CloseLog.LINES_PER_WINDOW);

    now = now.plusMillis(CloseLog.WINDOW_MILLIS);
    send(connect(), new byte[4]);
    assertThat(log.lines)
        .hasSize(CloseLog.LINES_PER_WINDOW + 2)
        .anyMatch(line -> line.startsWith("closed 40 more"));
  }

  private CompletableFuture<ApiMessage> handle(KafkaRequest request) {
    calls.add(new Call(request, new CompletableFuture<>()));
    return calls.getLast().response;
  }

  private EmbeddedChannel connect() {
    PeerClient noPeers =
        (PeerClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PeerClient.class}, (_, _, _) -> null);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new KafkaConnection(
                channel,
                "kafka",
                transport,
                KafkaLogin.anonymous(
                    new BrokerConnection("kafka", "host", new ConnectionQuota(load), noPeers))));
    channels.add(channel);
    return channel;
  }

  private void respond(EmbeddedChannel channel, int call, int paddingBytes) {
    calls.get(call).response.complete(padded(new ProduceResponseData(), paddingBytes));
    channel.runPendingTasks();
  }

  private static void send(EmbeddedChannel channel, byte[] bytes) {
    channel.writeInbound(Unpooled.copiedBuffer(bytes));
  }

  private static void advance(EmbeddedChannel channel, Duration time) {
    channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    channel.runScheduledPendingTasks();
  }

  private static byte[] produce(int correlationId, int paddingBytes) {
    return KafkaSocket.frame(
        padded(new ProduceRequestData().setAcks((short) -1), paddingBytes),
        9,
        correlationId,
        "test");
  }

  private static ApiMessage padded(ApiMessage message, int bytes) {
    message.unknownTaggedFields().add(new RawTaggedField(99, new byte[bytes]));
    return message;
  }

  private static List<Integer> correlationIds(EmbeddedChannel channel) {
    List<Integer> ids = new ArrayList<>();
    for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
      ids.add(frame.getInt(Integer.BYTES));
      frame.release();
    }
    return ids;
  }
}
