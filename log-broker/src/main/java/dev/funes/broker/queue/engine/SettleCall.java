package dev.funes.broker.queue.engine;

import dev.funes.proto.v1.DeadLetterReason;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.List;

/** Settles leased records. Equal settlements of consecutive records change their range once. */
final class SettleCall extends QueueCall<SettleResponse> {
  private final List<Settlement> settlements;
  private final SettleResponse.Builder response = SettleResponse.newBuilder();

  SettleCall(List<Settlement> settlements) {
    super(Phase.ORDERED);
    this.settlements = settlements;
  }

  @Override
  boolean run(QueueStateMachine shard, QueueStep step) {
    while (response.getResultsCount() < settlements.size()) {
      if (!step.hasBudget()) {
        return false;
      }
      settleNext(shard, step);
    }
    step.answer(this, response.build());
    return true;
  }

  private void settleNext(QueueStateMachine shard, QueueStep step) {
    int index = response.getResultsCount();
    Settlement settlement = settlements.get(index);
    Receipt receipt = settlement.getReceipt();
    long offset = receipt.getOffset();
    QueuePartitionState part = shard.part(receipt.getPartition());
    if (part == null
        || receipt.getQueueId() != step.rules().queue().getQueueId()
        || offset < 0
        || offset >= part.rewind().clearsFrom()) {
      addResults(false, 1);
      return;
    }
    UnsettledRange run = part.window().at(offset);
    if (run == null) {
      step.countRead(0);
      addResults(
          offset < part.log().start()
              || (settlement.getAction() == Settlement.Action.ACK && isDone(part, offset)),
          1);
    } else if (run.leaseId() == 0
        || run.leaseId() != receipt.getLeaseId()
        || isBlockedExtension(part, run, settlement)) {
      addResults(false, 1);
    } else {
      int count = 1;
      long countMax =
          Math.min(
              Math.min(run.to(), part.rewind().clearsFrom()) - offset, sliceRecords(settlement));
      while (count < countMax
          && index + count < settlements.size()
          && continues(settlement, count, settlements.get(index + count))) {
        count++;
      }
      apply(step, part, part.window().cut(run, offset, offset + count), settlement);
      addResults(true, count);
    }
  }

  private static void apply(
      QueueStep step, QueuePartitionState part, UnsettledRange run, Settlement settlement) {
    switch (settlement.getAction()) {
      case ACK -> part.countAcked(run.size());
      case NACK -> part.retry(step, run.released(), settlement.getMillis());
      case REJECT ->
          part.bury(
              step, run, DeadLetterReason.DEAD_LETTER_REASON_REJECTED, settlement.getReason());
      case EXTEND ->
          part.window()
              .add(
                  run.extended(
                      step.nowMillis() + step.rules().leaseMillis(settlement.getMillis())));
      case EXPIRE -> part.retry(step, run.expired(), 0);
      case RETURN -> part.window().add(run.returned());
      case ACTION_UNSPECIFIED, UNRECOGNIZED -> part.window().add(run);
    }
  }

  private static boolean isDone(QueuePartitionState part, long offset) {
    return offset < part.next()
        && !part.waiting().contains(offset)
        && !part.dead().contains(offset);
  }

  /** An expired lease cannot be revived once its key belongs to another record. */
  private static boolean isBlockedExtension(
      QueuePartitionState part, UnsettledRange run, Settlement settlement) {
    return settlement.getAction() == Settlement.Action.EXTEND
        && run.state() != UnsettledRange.State.LEASED
        && run.key() != 0
        && !run.equals(part.window().keys().eligible(run.key()));
  }

  private static int sliceRecords(Settlement settlement) {
    return settlement.getReason().isEmpty() ? QueueStep.SLICE_RECORDS : 1;
  }

  private static boolean continues(Settlement first, int distance, Settlement other) {
    Receipt a = first.getReceipt();
    Receipt b = other.getReceipt();
    return b.getOffset() == a.getOffset() + distance
        && b.getLeaseId() == a.getLeaseId()
        && b.getPartition() == a.getPartition()
        && b.getQueueId() == a.getQueueId()
        && other.getActionValue() == first.getActionValue()
        && other.getMillis() == first.getMillis()
        && other.getReason().isEmpty();
  }

  private void addResults(boolean settled, int count) {
    for (int i = 0; i < count; i++) {
      response.addResults(
          settled ? SettleResponse.Result.SETTLED : SettleResponse.Result.LEASE_LOST);
    }
  }
}
