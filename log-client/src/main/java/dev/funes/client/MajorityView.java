package dev.funes.client;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Node;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds a better description of the cluster than that of a node which reaches no majority. Such a
 * node cannot tell whether the others are down or it is cut off.
 */
final class MajorityView {
  private static final int ASKED_MAX = 8;

  /** A node waits for up to two seconds for the status of the other nodes. */
  private static final long WAIT_MILLIS_MAX = 4_000;

  /**
   * @param response null if the call failed
   */
  private record View(ServerAddress address, @Nullable DescribeClusterResponse response) {}

  private MajorityView() {}

  /** Returns the description with the most reachable nodes. Blocks for at most the given time. */
  static DescribeClusterResponse of(
      DescribeClusterResponse first, NodeConnections connections, long millisMax) {
    if (hasMajority(first) || millisMax <= 0) {
      return first;
    }
    long waitMillis = Math.min(millisMax, WAIT_MILLIS_MAX);
    ServerAddress asked = connections.next();
    List<ServerAddress> others =
        connections.addresses().stream()
            .filter(each -> !each.equals(asked))
            .limit(ASKED_MAX)
            .toList();
    BlockingQueue<View> views = new LinkedBlockingQueue<>();
    others.forEach(address -> ask(address, connections, waitMillis, views));
    DescribeClusterResponse best = first;
    try {
      for (int left = others.size(); left > 0 && !hasMajority(best); left--) {
        View view = views.take(); // Every call has a deadline.
        DescribeClusterResponse other = view.response();
        if (other != null
            && other.getClusterId().equals(first.getClusterId())
            && reachable(other) > reachable(best)) {
          best = other;
          preferOverOthers(view.address(), connections);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return best;
  }

  private static void preferOverOthers(ServerAddress address, NodeConnections connections) {
    connections.succeeded(address);
    connections.addresses().stream()
        .filter(each -> !each.equals(address))
        .forEach(connections::deprioritize);
  }

  private static void ask(
      ServerAddress address,
      NodeConnections connections,
      long millisMax,
      BlockingQueue<View> views) {
    ClientCalls.asyncUnaryCall(
        connections
            .channel(address)
            .newCall(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                CallOptions.DEFAULT.withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS)),
        DescribeClusterRequest.getDefaultInstance(),
        new StreamObserver<DescribeClusterResponse>() {
          private @Nullable DescribeClusterResponse response;

          @Override
          public void onNext(DescribeClusterResponse received) {
            response = received;
          }

          @Override
          public void onError(Throwable failure) {
            views.add(new View(address, null));
          }

          @Override
          public void onCompleted() {
            views.add(new View(address, response));
          }
        });
  }

  private static boolean hasMajority(DescribeClusterResponse response) {
    return 2 * reachable(response) > response.getNodesCount();
  }

  private static long reachable(DescribeClusterResponse response) {
    return response.getNodesList().stream().filter(Node::getReachable).count();
  }
}
