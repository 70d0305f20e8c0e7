package dev.funes.server.grpc.peer;

import dev.funes.cluster.NodeId;
import dev.funes.proto.v1.DiskServiceGrpc;
import dev.funes.proto.v1.DiskStateRequest;
import dev.funes.proto.v1.DiskStateResponse;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.node.HeapBudget;
import dev.funes.replication.node.Replica;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Reports this node's free disk space to the leaders of its replicas. */
public final class DiskService extends DiskServiceGrpc.DiskServiceImplBase {
  private final Replica replica;
  private final UnaryResponder unary;

  public DiskService(Replica replica, UnaryResponder unary) {
    this.replica = replica;
    this.unary = unary;
  }

  @Override
  public void diskState(DiskStateRequest request, StreamObserver<DiskStateResponse> responses) {
    unary.respond(
        responses,
        () -> {
          DiskReserve.State own = replica.diskReserve().own();
          HeapBudget.State heap = replica.heapBudget().own();
          return CompletableFuture.completedFuture(
              DiskStateResponse.newBuilder()
                  .setFreeBytes(own.freeBytes())
                  .setReserveBytes(own.reserveBytes())
                  .setShort(own.isShort())
                  .setHeapBudgetBytes(heap.budgetBytes())
                  .setHeapLocalBytes(heap.localBytes())
                  .addAllUnreachedNodeIds(
                      replica.monitor().paths().unreached().stream().map(NodeId::value).toList())
                  .build());
        });
  }
}
