package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.QueueConsumer;
import dev.funes.proto.v1.CreateQueueRequest;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.ResponsePart;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.server.testing.FunesCluster;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.util.internal.PlatformDependent;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An overloaded node applies back-pressure instead of rejecting or buffering requests. */
@Tag("slow")
class OverloadTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension
  static final FunesCluster NODE =
      FunesCluster.ofNodes(1).with(ApiLimits.DEFAULTS.withBytes(4 * MIB, 4 * MIB, 4 * MIB));

  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void consumersThatNeverReadHoldLittleMemoryAndHurtNobody() throws InterruptedException {
    create("unread");
    try (ProduceCalls calls = new ProduceCalls(connect())) {
      for (int i = 0; i < 240; i++) {
        ProduceRequest.Builder batch =
            ProduceCalls.batch("unread", ProduceCalls.batchOf(50_000, 2));
        assertThat(calls.ask(batch).hasAppended()).isTrue();
      }
    }
    FetchRequest all = fetch("unread").build();
    long before = PlatformDependent.usedDirectMemory();
    // Opened and not read: a blocking iterator asks for one message at a time.
    for (int i = 0; i < 90; i++) {
      if (i % 30 == 0) {
        connect();
      }
      Iterator<FetchResponse> unread =
          LogServiceGrpc.newBlockingStub(channels.getLast()).fetch(all);
      assertThat(unread.hasNext()).isTrue();
    }
    // 2 GB could be sent. Without a shared limit, each of 90 streams would buffer at least 1 MiB.
    assertThat(PlatformDependent.usedDirectMemory() - before).isLessThan(64L * MIB);

    Iterator<FetchResponse> read = LogServiceGrpc.newBlockingStub(connect()).fetch(all);
    long bytes = 0;
    while (read.hasNext()) {
      bytes += read.next().getBatches().size();
    }
    assertThat(bytes).isGreaterThan(24_000_000);
  }

  @Test
  void fastProducersAreSlowedDownAndNotRejected() {
    create("flood");
    int producers = 20;
    int requests = 60;
    ByteBuffer batch = ProduceCalls.batchOf(100_000, 1);
    AtomicInteger appended = new AtomicInteger();
    Queue<Object> rejected = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < producers; i++) {
      StreamObserver<ProduceRequest> stream =
          LogServiceGrpc.newStub(connect())
              .produce(
                  new StreamObserver<>() {
                    @Override
                    public void onNext(ProduceResponse response) {
                      if (response.hasAppended()) {
                        appended.incrementAndGet();
                      } else {
                        rejected.add(response.getError());
                      }
                    }

                    @Override
                    public void onError(Throwable failure) {
                      rejected.add(failure);
                    }

                    @Override
                    public void onCompleted() {}
                  });
      // Ignores flow control: sends 120 MB to a node that allows 4 MiB in flight.
      for (int j = 0; j < requests; j++) {
        stream.onNext(ProduceCalls.batch("flood", batch.duplicate()).setCorrelationId(j).build());
      }
      stream.onCompleted();
    }

    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> appended.get() + rejected.size() >= producers * requests);

    assertThat(rejected).isEmpty();
    assertThat(appended).hasValue(producers * requests);
  }

  @Test
  void aHighlyCompressedBatchIsDeliveredInChunks() throws InterruptedException {
    create("dense");
    int count = 200_000;
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 16 * MIB);
    for (int i = 0; i < count; i++) {
      assertThat(builder.append(1, null, new byte[20], List.of())).isTrue();
    }
    ByteBuffer batch = builder.build();
    assertThat(batch.limit()).isLessThan(MIB);
    try (ProduceCalls calls = new ProduceCalls(connect())) {
      assertThat(calls.ask(ProduceCalls.batch("dense", batch)).hasAppended()).isTrue();
    }
    FetchRequest.Builder request =
        fetch("dense").setFormat(FetchFormat.FETCH_FORMAT_RECORDS).setResponseBytesMax(MIB);

    Iterator<FetchResponse> read = LogServiceGrpc.newBlockingStub(connect()).fetch(request.build());

    long next = 0;
    int chunks = 0;
    while (read.hasNext()) {
      FetchResponse chunk = read.next();
      assertThat(chunk.getSerializedSize()).isLessThan(2 * MIB);
      chunks++;
      for (Record record : chunk.getRecords().getRecordsList()) {
        assertThat(record.getOffset()).isEqualTo(next++);
      }
    }
    assertThat(next).isEqualTo(count);
    assertThat(chunks).isGreaterThan(10);
  }

  @Test
  void anUnreadReceiveKeepsItsMemory() throws InterruptedException {
    var queues = QueueServiceGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(16 * MIB);
    create("jobs");
    var _ =
        queues.createQueue(
            CreateQueueRequest.newBuilder().setName("work").setTopic("jobs").build());
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 16 * MIB);
    builder.append(1, null, new byte[5 * MIB], List.of());
    builder.append(1, null, new byte[5 * MIB], List.of());
    try (ProduceCalls calls = new ProduceCalls(connect())) {
      assertThat(calls.ask(ProduceCalls.batch("jobs", builder.build())).hasAppended()).isTrue();
    }
    var receive =
        ReceiveRequest.newBuilder().setQueue("work").setRecordsMax(1).setWaitMillis(20_000).build();
    var peek = PeekQueueRequest.newBuilder().setQueue("work").build();
    var responded = new CountDownLatch(1);
    var unread = connect().newCall(QueueServiceGrpc.getReceiveMethod(), CallOptions.DEFAULT);
    unread.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            responded.countDown();
          }
        },
        new Metadata());
    unread.sendMessage(receive);
    unread.halfClose();
    assertThat(responded.await(1, TimeUnit.MINUTES)).isTrue();

    assertThatThrownBy(() -> queues.peekQueue(peek)).hasMessageContaining("fetch-bytes-max");
    unread.cancel("done", null);

    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> queues.peekQueue(peek).getRecordsCount() == 1);
    assertThat(queues.receive(receive).getDeliveries(0).getDeliveryCount()).isOne();
  }

  @Test
  void aRecordThatIsLargeOnlyOnceDecodedWaitsForMemory() throws InterruptedException {
    create("inflated");
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 16 * MIB);
    builder.append(1, null, new byte[5 * MIB], List.of());
    try (ProduceCalls calls = new ProduceCalls(connect())) {
      assertThat(calls.ask(ProduceCalls.batch("inflated", builder.build())).hasAppended()).isTrue();
    }
    FetchRequest request = fetch("inflated").setFormat(FetchFormat.FETCH_FORMAT_RECORDS).build();
    var reader = LogServiceGrpc.newBlockingStub(connect()).withMaxInboundMessageSize(16 * MIB);
    var unread = connect().newCall(LogServiceGrpc.getFetchMethod(), CallOptions.DEFAULT);
    unread.start(new ClientCall.Listener<>() {}, new Metadata());
    unread.sendMessage(request);
    unread.halfClose();

    await()
        .untilAsserted(() ->
            assertThatThrownBy(
                    () -> reader.withDeadlineAfter(Duration.ofSeconds(1)).fetch(request).next())
                .hasMessageStartingWith("DEADLINE_EXCEEDED"));
    unread.cancel("done", null);

    assertThat(reader.fetch(request).next().getRecords().getRecords(0).getValue().size())
        .isEqualTo(5 * MIB);
  }

  @Test
  void streamsThatAcceptPartsNeitherDelayOthersNorWaitForThem() throws Exception {
    create("parts");
    var _ =
        QueueServiceGrpc.newBlockingStub(connect())
            .createQueue(
                CreateQueueRequest.newBuilder().setName("parts").setTopic("parts").build());
    byte[] value = new byte[5 * MIB];
    new SplittableRandom(1).nextBytes(value);
    ClientConfig config = ClientConfig.builder().servers(NODE.addresses()).build();
    try (Producer producer = Producer.open(config)) {
      producer.send(ProducerRecord.of("parts", null, value)).get();
    }
    FetchRequest inParts =
        fetch("parts").setFormat(FetchFormat.FETCH_FORMAT_RECORDS).setAcceptsParts(true).build();
    List<Iterator<FetchResponse>> stalled = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      stalled.add(LogServiceGrpc.newBlockingStub(connect()).fetch(inParts));
      assertThat(stalled.getLast().hasNext()).isTrue();
    }

    // A client without parts is served, and then takes all the memory of such clients.
    var responded = new CountDownLatch(1);
    var unread = connect().newCall(LogServiceGrpc.getFetchMethod(), CallOptions.DEFAULT);
    unread.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata headers) {
            responded.countDown();
          }
        },
        new Metadata());
    unread.sendMessage(fetch("parts").build());
    unread.halfClose();
    assertThat(responded.await(1, TimeUnit.MINUTES)).isTrue();

    try (Consumer consumer = Consumer.open(config, null);
        QueueConsumer worker = QueueConsumer.open(config, "parts")) {
      consumer.assign(consumer.partitions("parts"));
      Duration patience = Duration.ofMinutes(1);
      assertThat(Arrays.equals(consumer.poll(patience).getFirst().record().value(), value))
          .isTrue();
      assertThat(Arrays.equals(worker.receive(patience).orElseThrow().record().value(), value))
          .isTrue();
    }

    for (Iterator<FetchResponse> parts : stalled) {
      ResponsePart first = parts.next().getPart();
      ByteString joined = first.getData();
      while (joined.size() < first.getTotalBytes()) {
        joined = joined.concat(parts.next().getPart().getData());
      }
      ByteString read = FetchResponse.parseFrom(joined).getRecords().getRecords(0).getValue();
      assertThat(Arrays.equals(read.toByteArray(), value)).isTrue();
      assertThat(parts.next().hasEndReached()).isTrue();
      assertThat(parts.hasNext()).isFalse();
    }
    unread.cancel("done", null);
  }

  private ManagedChannel connect() {
    // A small window keeps unread data in the node instead of the client.
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(NODE.address(1))
            .usePlaintext()
            .flowControlWindow(65_535)
            .build();
    channels.add(channel);
    return channel;
  }

  private void create(String topic) {
    TestTopics.create(connect(), topic, 1);
  }

  private static FetchRequest.Builder fetch(String topic) {
    return FetchRequest.newBuilder().addPartitions(FetchPartition.newBuilder().setTopic(topic));
  }
}
