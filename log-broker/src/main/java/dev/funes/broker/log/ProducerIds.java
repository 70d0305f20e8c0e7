package dev.funes.broker.log;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.broker.ProducerGrant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.NodeId;
import dev.funes.replication.metadata.ProducerIdOutcome;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Allocates producer ids on the leader of the metadata Raft group. */
final class ProducerIds {
  private final Replica replica;
  private final BrokerLimits limits;

  ProducerIds(Replica replica, BrokerLimits limits) {
    this.replica = replica;
    this.limits = limits;
  }

  CompletableFuture<ProducerGrant> allocate(RequestContext context) {
    return replica
        .allocateProducerId()
        .thenCompose(
            outcome ->
                switch (outcome) {
                  case ProducerIdOutcome.Allocated(long producerId) ->
                      CompletableFuture.completedFuture(
                          new ProducerGrant(producerId, 0, limits.batchBytesMax()));
                  case ProducerIdOutcome.NotLeader(var leader) -> forward(context, leader);
                  case ProducerIdOutcome.Busy(long retryAfterMillis) ->
                      throw new BrokerException(
                          Errors.retry(
                              "a producer id cannot be allocated right now", retryAfterMillis));
                  // An id that no client received is merely unused, so a retry is safe.
                  case ProducerIdOutcome.UnknownOutcome(String why) ->
                      throw new BrokerException(Errors.unavailable(why));
                });
  }

  private CompletableFuture<ProducerGrant> forward(
      RequestContext context, @Nullable NodeId leader) {
    if (leader == null || leader.equals(replica.self()) || context.forwarded()) {
      throw new BrokerException(Errors.notLeader(replica.placement(), leader));
    }
    return context.peers().allocateProducerId(leader);
  }
}
