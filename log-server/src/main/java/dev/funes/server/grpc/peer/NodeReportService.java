package dev.funes.server.grpc.peer;

import dev.funes.broker.TopologyApi;
import dev.funes.proto.v1.NodeReportRequest;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.proto.v1.NodeReportServiceGrpc;
import dev.funes.server.grpc.transport.UnaryResponder;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Reports this node's listener addresses and the Raft groups that it leads to the other nodes. */
public final class NodeReportService extends NodeReportServiceGrpc.NodeReportServiceImplBase {
  private final TopologyApi topology;
  private final UnaryResponder unary;

  public NodeReportService(TopologyApi topology, UnaryResponder unary) {
    this.topology = topology;
    this.unary = unary;
  }

  @Override
  public void nodeReport(NodeReportRequest request, StreamObserver<NodeReportResponse> responses) {
    unary.respond(responses, () -> CompletableFuture.completedFuture(topology.report()));
  }
}
