package dev.funes.broker.log;

import dev.funes.broker.AuditLog;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ProducerGrant;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.record.RecordBatch;
import dev.funes.replication.metadata.ProducerIdOutcome;
import dev.funes.replication.node.Replica;
import dev.funes.replication.security.ProducerOwners;
import dev.funes.security.Operation;
import dev.funes.security.Principal;
import dev.funes.security.Resource;
import dev.funes.transaction.ProducerPair;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Allocates producer ids on the leader of the metadata Raft group, and checks that an id is used
 * only by the principal to which it was allocated. A client that used another producer's id could
 * fence it, or make its next batch count as a duplicate.
 */
final class ProducerIdAllocator {
  private static final CompletableFuture<Void> ALLOWED = CompletableFuture.completedFuture(null);

  private final Replica replica;
  private final ReadBarriers barriers;
  private final LeaderRouter router;
  private final BrokerLimits limits;
  private final AuditLog audit;

  ProducerIdAllocator(Routing routing, BrokerLimits limits, AuditLog audit) {
    this.replica = routing.replica();
    this.barriers = routing.barriers();
    this.router = routing.router();
    this.limits = limits;
    this.audit = audit;
  }

  /** False if the request needs no {@link #requireOwner} on this node. */
  static boolean needsOwnerCheck(RequestContext context) {
    return !context.fromNode() && !context.principal().isUnrestricted();
  }

  /**
   * Fails with PERMISSION_DENIED if the batch has another principal's producer id, or that of a
   * transactional id, which no principal owns. The future is already complete unless this node does
   * not know the id's owner.
   *
   * @param batch need not be valid
   */
  CompletableFuture<Void> requireOwner(RequestContext context, String topic, ByteBuffer batch) {
    if (batch.remaining() < RecordBatch.HEADER_BYTES) {
      return ALLOWED; // Validation rejects it.
    }
    long id = RecordBatch.producerIdAt(batch, batch.position());
    if (ProducerPair.isTransactional(id)) {
      return CompletableFuture.failedFuture(denial(context, topic, id));
    }
    if (!ProducerOwners.hasOwner(id)) {
      return ALLOWED;
    }
    // The id may have been allocated a moment ago, through another node.
    CompletableFuture<?> known =
        replica.metadata().producerOwner(id) == null ? barriers.view() : ALLOWED;
    return known.thenAccept(_ -> {
      if (!context.principal().name().equals(replica.metadata().producerOwner(id))) {
        throw denial(context, topic, id);
      }
    });
  }

  private BrokerException denial(RequestContext context, String topic, long id) {
    audit.denied(context, Operation.IDEMPOTENT_WRITE, Resource.topic(topic));
    String message =
        "producer id %d does not belong to %s".formatted(id, context.principal().name());
    return new BrokerException(
        BrokerErrors.of(ErrorCode.PERMISSION_DENIED, message).withField("producer_id"));
  }

  CompletableFuture<ProducerGrant> allocate(RequestContext context) {
    return propose(context.principal())
        .thenCompose(outcome ->
            switch (outcome) {
              case ProducerIdOutcome.Allocated(long producerId) ->
                  CompletableFuture.completedFuture(
                      new ProducerGrant(producerId, 0, limits.batchBytesMax()));
              case ProducerIdOutcome.NotLeader(var leader) ->
                  router.redirect(
                      leader,
                      context.forwarded(),
                      node -> context.peers().allocateProducerId(node));
              case ProducerIdOutcome.Busy(long retryAfterMillis) ->
                  throw new BrokerException(
                      BrokerErrors.retry(
                          "a producer id cannot be allocated right now", retryAfterMillis));
              // An id that no client received is merely unused, so a retry is safe.
              case ProducerIdOutcome.UnknownOutcome(String why) ->
                  throw new BrokerException(BrokerErrors.unavailable(why));
            });
  }

  private CompletableFuture<ProducerIdOutcome> propose(Principal principal) {
    return principal.isUnrestricted()
        ? replica.metadata().allocateProducerId()
        : replica.metadata().allocateProducerId(principal.name());
  }
}
