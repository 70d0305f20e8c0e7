package dev.funes.client;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.Any;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.proto.v1.TransactionServiceGrpc;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A scripted transaction coordinator. Each transaction gets the next producer id, from 100. */
final class FakeTransactionService extends TransactionServiceGrpc.TransactionServiceImplBase {
  /** The requests in order, such as {@code commit 100} or {@code stage orders-0=5 in 1}. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** The errors for the next End requests. */
  final Queue<ErrorCode> endErrors = new ConcurrentLinkedQueue<>();

  /** The error for every other End request; null for success. */
  volatile @Nullable ErrorCode endError;

  /** False imitates a node from before transactions. */
  volatile boolean implemented = true;

  @Override
  public void initTransactions(
      InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> responses) {
    if (!implemented) {
      super.initTransactions(request, responses);
      return;
    }
    long previous = request.hasPrevious() ? request.getPrevious().getProducerId() : 99;
    requests.add(request.hasPrevious() ? "init after " + previous : "init");
    responses.onNext(InitTransactionsResponse.newBuilder().setProducer(after(previous)).build());
    responses.onCompleted();
  }

  @Override
  public void endTransaction(
      EndTransactionRequest request, StreamObserver<EndTransactionResponse> responses) {
    long producerId = request.getProducer().getProducerId();
    ErrorCode error = endErrors.isEmpty() ? endError : endErrors.remove();
    requests.add((request.getCommit() ? "commit " : "abort ") + producerId);
    if (error != null) {
      Error detail = Error.newBuilder().setCode(error).setMessage("scripted " + error).build();
      responses.onError(
          StatusProto.toStatusRuntimeException(
              com.google.rpc.Status.newBuilder()
                  .setCode(Status.Code.ABORTED.value())
                  .addDetails(Any.pack(detail))
                  .build()));
      return;
    }
    responses.onNext(EndTransactionResponse.newBuilder().setProducer(after(producerId)).build());
    responses.onCompleted();
  }

  void stage(StageOffsetsRequest request, StreamObserver<StageOffsetsResponse> responses) {
    String offsets =
        request.getOffsetsList().stream()
            .map(each -> each.getTopic() + "-" + each.getPartition() + "=" + each.getOffset())
            .sorted()
            .collect(joining(" "));
    requests.add("stage " + offsets + " in " + request.getGeneration());
    responses.onNext(StageOffsetsResponse.getDefaultInstance());
    responses.onCompleted();
  }

  /** The requests without immediate repetitions. */
  List<String> distinctRequests() {
    List<String> distinct = new CopyOnWriteArrayList<>();
    for (String request : requests) {
      if (distinct.isEmpty() || !distinct.getLast().equals(request)) {
        distinct.add(request);
      }
    }
    return distinct;
  }

  private static ProducerEpoch after(long producerId) {
    return ProducerEpoch.newBuilder().setProducerId(producerId + 1).build();
  }
}
