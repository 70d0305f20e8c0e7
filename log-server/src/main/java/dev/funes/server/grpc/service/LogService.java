package dev.funes.server.grpc.service;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.LogApi;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.broker.RequestContext;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionWait;
import dev.funes.proto.InPlace;
import dev.funes.proto.ThrottleNotices;
import dev.funes.proto.v1.AllocateProducerIdRequest;
import dev.funes.proto.v1.AllocateProducerIdResponse;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.ListOffsetsPartition;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.ListOffsetsResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.server.grpc.transport.OffsetMessages;
import dev.funes.server.grpc.transport.RecordMessages;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Adapts the log service to {@link LogApi}. */
final class LogService implements LogServiceGrpc.AsyncService, BindableService {
  private static final OffsetResult NO_POSITION =
      new OffsetResult.Failed(
          BrokerErrors.invalid(
              "position", "position must be earliest, latest, timestamp_millis or offset"));

  private final LogApi log;
  private final TransactionApi transactions;
  private final KeyRouting keys;
  private final RecordMessages records;
  private final UnaryResponder unary;

  LogService(Broker broker, RecordMessages records, UnaryResponder unary) {
    this.transactions = broker.transactions();
    this.keys = new KeyRouting(broker);
    this.log = broker.log();
    this.records = records;
    this.unary = unary;
  }

  /** Binds the service as gRPC would, except that Produce parses its batches without copying. */
  @Override
  public ServerServiceDefinition bindService() {
    var usual = LogServiceGrpc.getProduceMethod();
    var inPlace =
        usual.toBuilder()
            .setRequestMarshaller(
                new InPlace<>(usual.getRequestMarshaller(), ProduceRequest.parser()))
            .build();
    List<ServerMethodDefinition<?, ?>> methods =
        new ArrayList<>(LogServiceGrpc.bindService(this).getMethods());
    methods.replaceAll(method ->
        method.getMethodDescriptor().equals(usual)
            ? ServerMethodDefinition.create(inPlace, this::startProduce)
            : method);
    ServiceDescriptor.Builder described =
        ServiceDescriptor.newBuilder(LogServiceGrpc.SERVICE_NAME)
            .setSchemaDescriptor(LogServiceGrpc.getServiceDescriptor().getSchemaDescriptor());
    methods.forEach(method -> described.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(described.build());
    methods.forEach(service::addMethod);
    return service.build();
  }

  private ServerCall.Listener<ProduceRequest> startProduce(
      ServerCall<ProduceRequest, ProduceResponse> call, Metadata headers) {
    boolean notices = ThrottleNotices.areRequested(headers);
    return ServerCalls.<ProduceRequest, ProduceResponse>asyncBidiStreamingCall(responses ->
            ProduceCall.open(
                log, keys, records, (ServerCallStreamObserver<ProduceResponse>) responses, notices))
        .startCall(call, headers);
  }

  @Override
  public void fetch(FetchRequest request, StreamObserver<FetchResponse> responses) {
    FetchCall.start(log, request, (ServerCallStreamObserver<FetchResponse>) responses);
  }

  @Override
  public void listOffsets(
      ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> responses) {
    unary.call(
        responses,
        request.getForwarded(),
        context ->
            log.listOffsets(context, queries(request))
                .thenApply(results -> listed(request, results))
                .thenCompose(listed ->
                    request.getNamesOpenTransaction()
                        ? named(context, listed)
                        : CompletableFuture.completedFuture(listed)));
  }

  private CompletableFuture<ListOffsetsResponse> named(
      RequestContext context, ListOffsetsResponse listed) {
    if (listed.getOffsetsCount() != 1) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "partitions", "names_open_transaction requires exactly one partition"));
    }
    return TransactionWait.name(
            transactions,
            context,
            listed.getOffsets(0).getTopic(),
            listed.getOffsets(0).getPartition())
        .thenApply(name -> listed.toBuilder().setOpenTransaction(name).build());
  }

  private static List<OffsetQuery> queries(ListOffsetsRequest request) {
    return request.getPartitionsList().stream()
        .map(OffsetMessages::decode)
        .filter(Objects::nonNull)
        .toList();
  }

  /** The results are those of the partitions that have a position. */
  private static ListOffsetsResponse listed(
      ListOffsetsRequest request, List<OffsetResult> results) {
    ListOffsetsResponse.Builder response = ListOffsetsResponse.newBuilder();
    Iterator<OffsetResult> next = results.iterator();
    for (ListOffsetsPartition query : request.getPartitionsList()) {
      boolean valid = query.getPositionCase() != ListOffsetsPartition.PositionCase.POSITION_NOT_SET;
      response.addOffsets(OffsetMessages.encode(query, valid ? next.next() : NO_POSITION));
    }
    return response.build();
  }

  @Override
  public void allocateProducerId(
      AllocateProducerIdRequest request, StreamObserver<AllocateProducerIdResponse> responses) {
    unary.call(
        responses,
        request.getForwarded(),
        context ->
            log.allocateProducerId(context)
                .thenApply(grant ->
                    AllocateProducerIdResponse.newBuilder()
                        .setProducerId(grant.producerId())
                        .setProducerEpoch(grant.producerEpoch())
                        .setBatchBytesMax(grant.batchBytesMax())
                        .build()));
  }
}
