package dev.funes.kafka.log;

import dev.funes.broker.AppendResult;
import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionClaim;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.MessageSizeDefault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Appends the batches of a Produce request. It waits for a majority of replicas whatever {@code
 * acks} is, but lets the connection's next request start as soon as the batches are queued.
 */
final class ProduceHandler {
  private static final int RETRY_MILLIS_MAX = 15_000;

  /** A request can have thousands of batches that each take long to decompress. */
  private static final long TURN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  /** From this version on, a batch adds its partition to the transaction (KIP-890). */
  private static final int ADDS_PARTITION_VERSION = 12;

  private final Broker broker;
  private final MessageSizeDefault sizeDefault;
  private final Executor executor;
  private final LongSupplier nanos;

  ProduceHandler(
      Broker broker, MessageSizeDefault sizeDefault, Executor executor, LongSupplier nanos) {
    this.sizeDefault = sizeDefault;
    this.nanos = nanos;
    this.broker = broker;
    this.executor = executor;
  }

  CompletableFuture<ProduceResponseData> handle(KafkaRequest request, ProduceRequestData data) {
    if (data.acks() < -1 || data.acks() > 1) {
      throw Errors.INVALID_REQUIRED_ACKS.exception("acks must be -1, 0 or 1, was " + data.acks());
    }
    if (data.acks() == 0) {
      request.omitResponse();
    }
    Produce produce = new Produce(request, data);
    produce.appendFrom(0);
    return produce.done;
  }

  private ProducePipeline openPipeline(RequestContext context) {
    return new ProducePipeline(broker.log().openAppender(context), context, executor, nanos);
  }

  /** One request in flight. */
  private final class Produce {
    private final KafkaRequest request;
    private final RequestContext context;
    private final ProducePipeline pipeline;
    private final boolean acknowledged;
    private final int retryMillis;
    private final List<ProducedBatch> batches = new ArrayList<>();
    private final List<PartitionProduceResponse> partitions = new ArrayList<>();
    private final boolean[] anotherFollows;
    private final ProduceResponseData response = new ProduceResponseData();
    private final CompletableFuture<ProduceResponseData> done = new CompletableFuture<>();

    /** One for each batch without a result, and one until all batches are queued. */
    private final AtomicInteger pending;

    Produce(KafkaRequest request, ProduceRequestData data) {
      RequestContext local = request.context().withoutForwarding();
      this.request = request;
      this.context = local;
      this.pipeline = request.state(ProducePipeline.class, () -> openPipeline(local));
      pipeline.use(local);
      this.acknowledged = data.acks() != 0;
      // Half of the timeout, so that the error arrives before the client gives up.
      this.retryMillis = Math.clamp(data.timeoutMs() / 2, 0, RETRY_MILLIS_MAX);
      TransactionClaim claim =
          data.transactionalId() == null
              ? null
              : new TransactionClaim(
                  data.transactionalId(), request.version() >= ADDS_PARTITION_VERSION);
      for (var topic : data.topicData()) {
        // The topic is read late, because the broker may first have to learn of it.
        IntConsumer sizeCheck =
            bytes -> sizeDefault.check(broker.view().topic(topic.name()), bytes);
        List<PartitionProduceResponse> ofTopic = new ArrayList<>();
        for (var partition : topic.partitionData()) {
          batches.add(
              ProducedBatch.of(
                  topic.name(), partition.index(), partition.records(), claim, sizeCheck));
          ofTopic.add(new PartitionProduceResponse().setIndex(partition.index()).setBaseOffset(-1));
        }
        partitions.addAll(ofTopic);
        response
            .responses()
            .add(new TopicProduceResponse().setName(topic.name()).setPartitionResponses(ofTopic));
      }
      this.anotherFollows = followedInRaftGroup(broker.view(), batches);
      this.pending = new AtomicInteger(batches.size() + 1);
    }

    void appendFrom(int first) {
      long startNanos = nanos.getAsLong();
      for (int i = first; i < batches.size(); i++) {
        int index = i;
        CompletableFuture<Void> queued = new CompletableFuture<>();
        var _ =
            pipeline
                .append(batches.get(i), retryMillis, anotherFollows[i], () -> queued.complete(null))
                .thenAccept(result -> onResult(index, result));
        if (!queued.isDone() || nanos.getAsLong() - startNanos > TURN_NANOS_MAX) {
          var _ = queued.thenRunAsync(() -> appendFrom(index + 1), executor);
          return;
        }
      }
      request.proceed();
      countDown();
    }

    private void onResult(int index, AppendResult result) {
      PartitionProduceResponse partition = partitions.get(index);
      switch (result) {
        case AppendResult.Appended appended ->
            partition
                .setBaseOffset(appended.baseOffset())
                .setLogAppendTimeMs(appended.appendTimeMillis().orElse(-1));
        case AppendResult.Failed(BrokerError error, var _) -> {
          partition
              .setErrorCode(PartitionErrors.ofProduce(error, request.version()).code())
              .setErrorMessage(error.message())
              .setRecordErrors(PartitionErrors.recordErrors(error));
          if (!acknowledged) {
            request.disconnect(); // As in Kafka, this makes the client refresh its metadata.
          } else if (error.code() == ErrorCode.UNKNOWN_PRODUCER) {
            addLogStart(batches.get(index).partition(), partition);
            return;
          }
        }
      }
      countDown();
    }

    /** A Java producer starts a new epoch only if the error comes with the log start offset. */
    private void addLogStart(TopicPartition id, PartitionProduceResponse partition) {
      var _ =
          broker
              .log()
              .listOffsets(context, List.of(OffsetQuery.earliest(id.topic(), id.partition())))
              .whenComplete((results, failure) -> {
                if (failure == null && results.getFirst() instanceof OffsetResult.Found found) {
                  partition.setLogStartOffset(found.offset());
                }
                countDown();
              });
    }

    private void countDown() {
      if (pending.decrementAndGet() == 0) {
        done.complete(response);
      }
    }
  }

  /** For each batch, whether a later one is for the same Raft group and can share its entry. */
  private static boolean[] followedInRaftGroup(ClusterView view, List<ProducedBatch> batches) {
    boolean[] followed = new boolean[batches.size()];
    Set<RaftGroupId> later = new HashSet<>();
    for (int i = batches.size() - 1; i >= 0; i--) {
      TopicPartition id = batches.get(i).partition();
      Topic topic = view.topic(id.topic());
      if (topic != null && topic.hasPartition(id.partition())) {
        followed[i] = !later.add(view.placement().raftGroupOf(topic.partition(id.partition())));
      }
    }
    return followed;
  }
}
