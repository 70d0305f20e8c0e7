package dev.funes.server.grpc.peer;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.identity.IdentityText;
import dev.funes.identity.PeerIdentity;
import dev.funes.proto.v1.IdentifyRequest;
import dev.funes.proto.v1.IdentifyResponse;
import dev.funes.proto.v1.IdentityServiceGrpc;
import dev.funes.server.grpc.transport.FutureObserver;
import dev.funes.server.grpc.transport.PeerDialer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identities of the nodes that have responded.
 *
 * @param identities by the address that was called
 * @param hasOlderVersion whether a node has responded that has no identity
 */
public record IdentitySurvey(Map<NodeEndpoint, PeerIdentity> identities, boolean hasOlderVersion) {
  private static final Logger LOG = LoggerFactory.getLogger(IdentitySurvey.class);

  /** After the first response, a node that is down must not delay a start for longer. */
  private static final long STRAGGLER_MILLIS = 500;

  /**
   * Asks all addresses at once.
   *
   * @param self null if the caller is not a node
   * @param reconnects true to keep trying addresses that refuse the connection
   */
  public static IdentitySurvey ask(
      PeerDialer dialer,
      @Nullable PeerIdentity self,
      Collection<NodeEndpoint> nodes,
      long millisMax,
      boolean reconnects)
      throws InterruptedException {
    var request =
        IdentifyRequest.newBuilder()
            .setIdentity(self == null ? "" : IdentityText.encode(self))
            .build();
    Map<NodeEndpoint, PeerIdentity> identities = new ConcurrentHashMap<>();
    AtomicBoolean hasOlderVersion = new AtomicBoolean();
    Semaphore ended = new Semaphore(0);
    List<ManagedChannel> channels = new ArrayList<>();
    try {
      for (NodeEndpoint node : nodes) {
        channels.add(dialer.channelTo(node).build());
        var stub =
            IdentityServiceGrpc.newStub(channels.getLast())
                .withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
        var _ =
            FutureObserver.<IdentifyResponse>call(response ->
                    (reconnects ? stub.withWaitForReady() : stub).identify(request, response))
                .thenAccept(
                    response -> identities.put(node, IdentityText.decode(response.getIdentity())))
                .whenComplete((_, failure) -> {
                  if (failure != null) {
                    LOG.debug("{} did not identify itself", node.clientAddress(), failure);
                    hasOlderVersion.compareAndSet(
                        false,
                        Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED);
                  }
                  ended.release();
                });
      }
      int left = nodes.size();
      while (left > 0
          && ended.tryAcquire(
              identities.isEmpty() ? millisMax : STRAGGLER_MILLIS, TimeUnit.MILLISECONDS)) {
        left--;
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
    return new IdentitySurvey(Map.copyOf(identities), hasOlderVersion.get());
  }
}
