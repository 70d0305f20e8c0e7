package dev.funes.server.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.proto.v1.TransactionServiceGrpc;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;

/**
 * The gRPC calls of transactions, through one node. A call is repeated after a transient error, and
 * throws {@link Rejected} after any other.
 */
public final class RawTransactions {
  static final Duration WAIT_MAX = Duration.ofSeconds(90);

  private static final Set<ErrorCode> TRANSIENT =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.NOT_LEADER,
          ErrorCode.RETRY,
          ErrorCode.TRANSACTION_ENDING);

  private final Channel channel;
  private final TransactionServiceGrpc.TransactionServiceBlockingStub stub;

  /** Its message is the error's code, field and message. */
  public static final class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    Rejected(Error error) {
      super(error.getCode() + " " + error.getField() + ": " + error.getMessage());
      this.code = error.getCode();
    }
  }

  public RawTransactions(Channel channel) {
    this.channel = channel;
    this.stub = TransactionServiceGrpc.newBlockingStub(channel).withWaitForReady();
  }

  public ProducerEpoch init(String id) {
    return init(
        InitTransactionsRequest.newBuilder().setTransactionalId(id).setTimeoutMillis(600_000));
  }

  public ProducerEpoch init(InitTransactionsRequest.Builder request) {
    return retry(() -> stub.initTransactions(request.build())).getProducer();
  }

  /** Returns the first batch of the epoch. An empty id makes it a plain batch. */
  public static ByteBuffer batch(String id, ProducerEpoch producer, String value) {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1 << 10);
    builder.append(1_000, null, value.getBytes(UTF_8), List.of());
    RecordBatch plain = RecordBatch.at(builder.build(), 0);
    short epoch = (short) producer.getEpoch();
    return id.isEmpty()
        ? plain.withProducer(producer.getProducerId(), epoch, 0)
        : plain.withTransaction(producer.getProducerId(), epoch, 0);
  }

  /** Writes a {@link #batch} to a partition. */
  public void write(String id, ProducerEpoch producer, String topic, int partition, String value) {
    ProduceRequest.Builder request =
        ProduceCalls.batch(topic, batch(id, producer, value))
            .setPartition(partition)
            .setTransactionalId(id);
    retry(() -> {
      try (ProduceCalls calls = new ProduceCalls(channel)) {
        ProduceResponse response = calls.ask(request);
        if (response.hasError()) {
          throw new Rejected(response.getError());
        }
        return response;
      }
    });
  }

  /** Stages an offset for partition 0. */
  public void stage(String id, ProducerEpoch producer, String group, String topic, long offset) {
    StageOffsetsRequest request = staging(id, producer, group, topic, offset);
    retry(() -> OffsetServiceGrpc.newBlockingStub(channel).stageOffsets(request));
  }

  static StageOffsetsRequest staging(
      String id, ProducerEpoch producer, String group, String topic, long offset) {
    return StageOffsetsRequest.newBuilder()
        .setTransactionalId(id)
        .setProducerId(producer.getProducerId())
        .setProducerEpoch(producer.getEpoch())
        .setGroup(group)
        .addOffsets(StoredOffset.newBuilder().setTopic(topic).setOffset(offset))
        .build();
  }

  public ProducerEpoch end(String id, ProducerEpoch producer, boolean commit) {
    EndTransactionRequest request =
        EndTransactionRequest.newBuilder()
            .setTransactionalId(id)
            .setProducer(producer)
            .setCommit(commit)
            .build();
    return retry(() -> stub.endTransaction(request)).getProducer();
  }

  public TransactionSummary abort(String id, long number) {
    AbortTransactionRequest request =
        AbortTransactionRequest.newBuilder().setTransactionalId(id).setNumber(number).build();
    return retry(() -> stub.abortTransaction(request)).getTransaction();
  }

  public DescribeTransactionResponse describe(String id) {
    return retry(() ->
        stub.describeTransaction(
            DescribeTransactionRequest.newBuilder().setTransactionalId(id).build()));
  }

  /** Returns the listed ids, followed by "..." if there are more. */
  public List<String> list(ListTransactionsRequest.Builder request) {
    ListTransactionsResponse response = retry(() -> stub.listTransactions(request.build()));
    List<String> ids = new ArrayList<>();
    response.getTransactionsList().forEach(each -> ids.add(each.getTransactionalId()));
    if (response.getTruncated()) {
      ids.add("...");
    }
    return ids;
  }

  /** Returns the committed values of a partition. */
  public List<String> read(String topic, int partition) {
    FetchRequest request =
        FetchRequest.newBuilder()
            .addPartitions(FetchPartition.newBuilder().setTopic(topic).setPartition(partition))
            .setFormat(FetchFormat.FETCH_FORMAT_RECORDS)
            .build();
    return retry(() -> {
      List<String> values = new ArrayList<>();
      LogServiceGrpc.newBlockingStub(channel)
          .fetch(request)
          .forEachRemaining(response -> {
            if (response.hasError()) {
              throw new Rejected(response.getError());
            }
            response
                .getRecords()
                .getRecordsList()
                .forEach(each -> values.add(each.getValue().toStringUtf8()));
          });
      return values;
    });
  }

  public List<Long> committedOffsets(String group) {
    FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder().setGroup(group).build();
    return retry(() -> OffsetServiceGrpc.newBlockingStub(channel).fetchOffsets(request))
        .getOffsetsList()
        .stream()
        .map(StoredOffset::getOffset)
        .toList();
  }

  public static ConditionFactory patiently() {
    return await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .pollInSameThread()
        .atMost(WAIT_MAX);
  }

  private static <T> T retry(Callable<T> call) {
    return patiently()
        .ignoreExceptionsMatching(
            failure -> failure instanceof Rejected rejected && TRANSIENT.contains(rejected.code))
        .until(
            () -> {
              try {
                return call.call();
              } catch (StatusRuntimeException e) {
                throw new Rejected(Statuses.error(e));
              }
            },
            _ -> true);
  }
}
