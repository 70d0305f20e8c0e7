package dev.funes.broker.transaction;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.TransactionalProducer;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.TransactionParticipant;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionLimits;

/** Validates the fields of requests. Every method throws {@link BrokerException} for a bad one. */
final class TransactionRequests {
  static final String ID_FIELD = "transactional_id";

  private TransactionRequests() {}

  /** A transactional id follows the rule for group names. */
  static String id(String id) {
    GroupName.require(ID_FIELD, id);
    return id;
  }

  static int timeoutMillis(int requested, int millisMax) {
    requireWithin("timeout_millis", requested, millisMax);
    return requested == 0
        ? Math.min(TransactionLimits.TIMEOUT_MILLIS_DEFAULT, millisMax)
        : requested;
  }

  static ProducerPair pair(String field, ProducerEpoch producer) {
    requireNotNegative(field + ".producer_id", producer.getProducerId());
    requireWithin(field + ".epoch", producer.getEpoch(), Short.MAX_VALUE);
    return new ProducerPair(producer.getProducerId(), (short) producer.getEpoch());
  }

  static ProducerPair pair(TransactionalProducer producer) {
    return new ProducerPair(producer.producerId(), producer.epoch());
  }

  static Participant participant(TransactionParticipant message) {
    if (message.getTopicId() == 0) {
      GroupName.require(message.getGroup());
      return new Participant.Group(message.getGroup());
    }
    requireNotNegative("topic_id", message.getTopicId());
    requireNotNegative("partition", message.getPartition());
    var id = new PartitionId(message.getTopicId(), message.getPartition());
    return message.getQueueId() == 0
        ? new Participant.Partition(id)
        : new Participant.QueuePartition(message.getQueueId(), id);
  }

  static RaftGroupId dataRaftGroup(Placement placement, int value) {
    if (value < 1 || value > placement.dataRaftGroupCount()) {
      throw new BrokerException(
          BrokerErrors.invalid("raft_group", "there is no data Raft group " + value));
    }
    return new RaftGroupId(value);
  }

  static void requireNotNegative(String field, long value) {
    if (value < 0) {
      throw new BrokerException(
          BrokerErrors.invalid(field, field + " must not be negative, was " + value));
    }
  }

  static void requireWithin(String field, long value, long limit) {
    requireNotNegative(field, value);
    if (value > limit) {
      String message = "%s must be at most %d, was %d".formatted(field, limit, value);
      throw new BrokerException(BrokerErrors.invalid(field, message).withLimit(limit));
    }
  }
}
