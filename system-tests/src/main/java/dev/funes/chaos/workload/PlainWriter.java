package dev.funes.chaos.workload;

import com.google.protobuf.UnsafeByteOperations;
import dev.funes.chaos.history.OpOutcome;
import dev.funes.chaos.history.RecordValue;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.Record;
import dev.funes.proto.v1.RecordList;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A raw gRPC producer without a producer id. It sends each record once, to a random node, and never
 * retries.
 */
final class PlainWriter extends WorkloadClient {
  private static final int BURST_RECORDS_MAX = 4;
  private static final int IN_FLIGHT_MAX = 64;
  private static final long RESPONSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final int REQUESTS_PER_STREAM = 2_000; // then another node's turn

  private record Sent(long id, long firstSeq, int count, long nanos) {}

  private final WorkloadContext shared;
  private final int producer;
  private final SplittableRandom random;
  private final ClientPace pace;
  private final long[] seqs;
  private final Map<Long, Sent> inFlight = new ConcurrentHashMap<>();
  private long lastCorrelationId;

  PlainWriter(WorkloadContext shared, int producer, double recordsPerSecond) {
    super(shared, "plain-" + producer);
    this.shared = shared;
    this.producer = producer;
    this.random = new SplittableRandom(shared.info.seed() * 37 + producer);
    this.pace = shared.pace(recordsPerSecond);
    this.seqs = new long[shared.partitions.size()];
  }

  @Override
  void run() {
    while (!isStopped()) {
      stream();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    long end = System.nanoTime() + RESPONSE_NANOS_MAX;
    while (!inFlight.isEmpty() && System.nanoTime() < end) {
      LockSupport.parkNanos(IDLE_NANOS);
    }
    giveUp("no response", Long.MAX_VALUE);
  }

  /** Sends on one stream until it breaks or reaches its request limit. */
  private void stream() {
    NodeAddress node = shared.nodes.get(random.nextInt(shared.nodes.size()));
    shared.channels.resetBackoff(node);
    Responses responses = new Responses();
    StreamObserver<ProduceRequest> requests =
        LogServiceGrpc.newStub(shared.channels.to(node)).produce(responses);
    for (int i = 0; i < REQUESTS_PER_STREAM && !isStopped() && responses.broken == null; i++) {
      giveUp("no response in time", System.nanoTime() - RESPONSE_NANOS_MAX);
      if (inFlight.size() >= IN_FLIGHT_MAX) {
        LockSupport.parkNanos(IDLE_NANOS);
        continue;
      }
      send(requests);
    }
    if (responses.broken == null) {
      requests.onCompleted(); // requests in flight still get responses
    } else {
      giveUp(responses.broken, Long.MAX_VALUE);
    }
  }

  private void send(StreamObserver<ProduceRequest> requests) {
    int part = random.nextInt(seqs.length);
    int count = random.nextInt(1, BURST_RECORDS_MAX + 1);
    pace.await(count, this::isStopped);
    TopicPartition partition = shared.partitions.get(part);
    long first = seqs[part];
    seqs[part] += count;
    RecordList.Builder records = RecordList.newBuilder();
    for (int i = 0; i < count; i++) {
      byte[] value =
          new RecordValue(shared.info.runId(), producer, 0, part, first + i)
              .encode(ValueSizes.bytes(random, shared.settings.valueBytesMax()));
      records.addRecords(Record.newBuilder().setValue(UnsafeByteOperations.unsafeWrap(value)));
    }
    long correlationId = ++lastCorrelationId;
    long id = log.writing(part, producer, 0, first, count);
    inFlight.put(correlationId, new Sent(id, first, count, System.nanoTime()));
    try {
      requests.onNext(
          ProduceRequest.newBuilder()
              .setCorrelationId(correlationId)
              .setTopic(partition.topic())
              .setPartition(partition.partition())
              .setRecords(records)
              .build());
    } catch (IllegalStateException broken) {
      Sent sent = inFlight.remove(correlationId);
      if (sent != null) {
        end(sent, OpOutcome.UNKNOWN, "the stream was broken");
      }
    }
  }

  private void giveUp(String why, long sentBeforeNanos) {
    for (Map.Entry<Long, Sent> each : List.copyOf(inFlight.entrySet())) {
      boolean late =
          sentBeforeNanos == Long.MAX_VALUE || each.getValue().nanos - sentBeforeNanos < 0;
      if (late && inFlight.remove(each.getKey(), each.getValue())) {
        end(each.getValue(), OpOutcome.UNKNOWN, why);
      }
    }
  }

  private void end(Sent sent, OpOutcome outcome, String error) {
    log.notWritten(sent.id, outcome, sent.firstSeq, sent.count, error);
  }

  /** Handles responses on a gRPC thread. */
  private final class Responses implements StreamObserver<ProduceResponse> {
    private volatile @Nullable String broken;

    @Override
    public void onNext(ProduceResponse response) {
      Sent sent = inFlight.remove(response.getCorrelationId());
      if (sent == null) {
        return; // already recorded as unknown
      }
      if (response.hasAppended()) {
        log.written(sent.id, sent.firstSeq, sent.count, response.getAppended().getBaseOffset());
        shared.acknowledged.addAndGet(sent.count);
      } else {
        dev.funes.proto.v1.ErrorCode code = response.getError().getCode();
        reportIfFatal(code);
        end(sent, WriteOutcomes.of(code), code.name());
      }
    }

    @Override
    public void onError(Throwable failure) {
      reportIfFatal(failure);
      broken = String.valueOf(failure.getMessage());
    }

    @Override
    public void onCompleted() {
      broken = "the node closed the stream";
    }
  }
}
