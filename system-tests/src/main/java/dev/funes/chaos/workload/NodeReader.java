package dev.funes.chaos.workload;

import dev.funes.chaos.history.Op;
import dev.funes.client.NodeAddress;
import dev.funes.client.TopicPartition;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tails one node's replicas, leaders and followers alike, without a consumer group. After a
 * disconnect it resumes at its last position.
 */
final class NodeReader extends WorkloadClient {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final WorkloadContext shared;
  private final NodeAddress node;
  private final long[] positions;

  NodeReader(WorkloadContext shared, NodeAddress node, String name) {
    super(shared, name);
    this.shared = shared;
    this.node = node;
    this.positions = new long[shared.partitions.size()];
  }

  @Override
  void run() {
    while (!isStopped()) {
      shared.replicaChannels.resetBackoff(node);
      Responses responses = new Responses();
      LogServiceGrpc.newStub(shared.replicaChannels.to(node)).fetch(request(), responses);
      while (!isStopped() && !responses.isOver()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      responses.cancel();
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  /** Marks the fetch as forwarded, so that the node serves it from its local replicas. */
  private FetchRequest request() {
    FetchRequest.Builder request = FetchRequest.newBuilder().setFollow(true).setForwarded(true);
    for (int part = 0; part < positions.length; part++) {
      TopicPartition partition = shared.partitions.get(part);
      long offset;
      synchronized (positions) {
        offset = positions[part];
      }
      request.addPartitions(
          FetchPartition.newBuilder()
              .setTopic(partition.topic())
              .setPartition(partition.partition())
              .setOffset(offset));
    }
    return request.build();
  }

  /** Handles responses on a gRPC thread. */
  private final class Responses implements ClientResponseObserver<FetchRequest, FetchResponse> {
    private volatile boolean ended;
    private volatile long firstErrorNanos;
    private volatile ClientCallStreamObserver<FetchRequest> call;
    private boolean canceled;

    @SuppressWarnings("NullAway.Init") // set before the call starts
    Responses() {}

    boolean isOver() {
      long firstError = firstErrorNanos;
      return ended || (firstError != 0 && System.nanoTime() - firstError > RETRY_NANOS);
    }

    void cancel() {
      synchronized (positions) {
        canceled = true;
      }
      call.cancel("the reader is restarting", null);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<FetchRequest> stream) {
      call = stream;
    }

    @Override
    public void onNext(FetchResponse response) {
      long now = log.now();
      Integer part =
          shared.numbers.get(new TopicPartition(response.getTopic(), response.getPartition()));
      if (part == null) {
        return;
      }
      if (response.hasOutOfRange()) {
        skipToLogStart(part, now, response);
        return;
      }
      if (!response.hasBatches()) {
        // The node does not have this replica now. Restart the fetch after a delay.
        firstErrorNanos = firstErrorNanos == 0 ? System.nanoTime() | 1 : firstErrorNanos;
        return;
      }
      synchronized (positions) {
        if (canceled) {
          return;
        }
        ByteBuffer batches = response.getBatches().asReadOnlyByteBuffer();
        ReadNote note = new ReadNote(shared.info.runId(), part, positions[part]);
        BatchReading.note(batches, note, _ -> {});
        positions[part] = note.nextOffset();
        if (!note.isEmpty()) {
          log.read(
              note.done(name(), now, Op.Reader.FREE, node.nodeId(), "", response.getEndOffset()));
        }
      }
    }

    /** Skips to the log start, and records the range that retention deleted as an empty read. */
    private void skipToLogStart(int part, long now, FetchResponse response) {
      synchronized (positions) {
        long start = response.getLogStartOffset();
        if (!canceled && start > positions[part]) {
          ReadNote note = new ReadNote(shared.info.runId(), part, positions[part]);
          note.skipTo(start);
          positions[part] = start;
          log.read(note.done(name(), now, Op.Reader.FREE, node.nodeId(), "", -1));
        }
      }
      ended = true; // this partition's stream has ended, so restart the fetch
    }

    @Override
    public void onError(Throwable failure) {
      reportIfFatal(failure);
      ended = true;
    }

    @Override
    public void onCompleted() {
      ended = true;
    }
  }
}
