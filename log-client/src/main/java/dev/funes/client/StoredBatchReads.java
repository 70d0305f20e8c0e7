package dev.funes.client;

import dev.funes.proto.ByteViews;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fetches batches without decoding them. Thread-safe; calls block. */
record StoredBatchReads(ClientConfig config, NodeConnections connections) {
  private static final int RESPONSES_AHEAD = 2;
  private static final long PAUSE_MILLIS = 200;

  /** See {@link MirrorAdmin#read}. */
  void read(TopicInfo topic, int partition, long from, long to, Consumer<DatedBatches> sink) {
    FetchPartition.Builder range =
        FetchPartition.newBuilder()
            .setTopic(topic.name())
            .setTopicId(topic.topicId())
            .setPartition(partition)
            .setOffset(from)
            .setUntilOffset(to);
    long progressNanos = System.nanoTime();
    while (range.getOffset() < to) {
      long before = range.getOffset();
      ServerAddress address = connections.next();
      CallFailure failure = read(address, range, sink);
      if (failure == null) {
        return;
      }
      progressNanos = range.getOffset() > before ? System.nanoTime() : progressNanos;
      connections.deprioritize(address);
      if (!failure.isTransient()
          || System.nanoTime() - progressNanos > config.deliveryTimeout().toNanos()
          || !AppendCalls.sleep(PAUSE_MILLIS)) {
        throw failure.exception();
      }
    }
  }

  /** Advances the range's offset to its end, or returns why this node did not get there. */
  private @Nullable CallFailure read(
      ServerAddress address, FetchPartition.Builder range, Consumer<DatedBatches> sink) {
    Inbox inbox = new Inbox();
    FetchRequest request =
        FetchRequest.newBuilder()
            .addPartitions(range)
            .setFollow(true)
            .setIsolation(PositionCalls.message(config.isolation()))
            .build();
    FetchStream stream =
        FetchStream.open(
            address,
            connections.channel(address),
            List.of(),
            request,
            RESPONSES_AHEAD,
            System.nanoTime(),
            inbox);
    try {
      while (range.getOffset() < range.getUntilOffset()) {
        FetchResponse response =
            inbox.responses.poll(config.requestTimeout().toNanos(), TimeUnit.NANOSECONDS);
        if (response == null || !response.hasBatches()) {
          return response == null ? inbox.failure : failureOf(response, range, inbox.failure);
        }
        List<RecordBatch> batches = RecordBatch.split(ByteViews.of(response.getBatches()));
        if (!batches.stream().allMatch(RecordBatch::crcMatches)) {
          return CallFailure.lost("a batch from offset " + range.getOffset() + " on is corrupt");
        }
        long millis =
            response.hasAppendMillis() ? response.getAppendMillis() : MirroredBatches.UNKNOWN_TIME;
        sink.accept(
            new DatedBatches(
                batches, Collections.nCopies(batches.size(), millis), /* fullSegments= */ false));
        batches.forEach(batch -> range.setOffset(batch.nextOffset()));
        stream.requestOne();
      }
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return CallFailure.lost("interrupted");
    } finally {
      stream.cancel();
    }
  }

  /** Throws if no other node could do better. */
  private static CallFailure failureOf(
      FetchResponse response, FetchPartition.Builder range, CallFailure ofStream) {
    if (response.hasTopicRecreated()) {
      throw new FunesException(
          ErrorCode.UNKNOWN_TOPIC, "topic " + range.getTopic() + " was re-created");
    }
    if (response.hasOutOfRange() && range.getOffset() < response.getLogStartOffset()) {
      throw new FunesException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "%s-%d no longer has offset %d"
              .formatted(range.getTopic(), range.getPartition(), range.getOffset()));
    }
    return response.hasError() ? CallFailure.of(response.getError()) : ofStream;
  }

  /** The responses of one stream. An empty one marks its end. */
  private static final class Inbox implements FetchStream.Events {
    private final BlockingQueue<FetchResponse> responses = new LinkedBlockingQueue<>();
    private volatile CallFailure failure = CallFailure.lost("the node sent no further batches");

    @Override
    public void responded(FetchStream stream, FetchResponse response) {
      responses.add(response);
    }

    @Override
    public void completed(FetchStream stream) {
      responses.add(FetchResponse.getDefaultInstance());
    }

    @Override
    public void failed(FetchStream stream, CallFailure cause) {
      failure = cause;
      completed(stream);
    }
  }
}
