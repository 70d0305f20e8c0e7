package dev.funes.client;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeAddress;
import io.grpc.stub.StreamObserver;

/** Lists the nodes of a {@link FakeCluster}. */
final class FakeClusterService extends ClusterServiceGrpc.ClusterServiceImplBase {
  private final FakeCluster cluster;

  FakeClusterService(FakeCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> responses) {
    DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder();
    for (FakeNode node : cluster.nodes) {
      response.addNodes(
          Node.newBuilder()
              .setAddress(
                  NodeAddress.newBuilder()
                      .setNodeId(node.id)
                      .setHost(node.address().host())
                      .setPort(node.address().port())));
    }
    responses.onNext(response.build());
    responses.onCompleted();
  }
}
