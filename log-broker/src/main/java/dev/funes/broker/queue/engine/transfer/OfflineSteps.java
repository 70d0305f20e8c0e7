package dev.funes.broker.queue.engine.transfer;

import dev.funes.broker.SelectorLanguage;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.step.PhaseTimer;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.filter.ValueDecoder;
import dev.funes.proto.v1.Queue;
import dev.funes.time.Moment;

/**
 * Loads the partitions of a queue that does not run, and makes the steps that their methods take.
 */
record OfflineSteps(RecordRules rules, RowDraft rows) {
  OfflineSteps(Queue queue, RowDraft rows) {
    this(new RecordRules(queue, _ -> ValueDecoder.NONE, SelectorLanguage::installed), rows);
  }

  QueuePartitionState load(int partition) {
    return new QueuePartitionState(rules.queue(), partition, new UnopenedLog(), rows);
  }

  QueueStep at(Moment time) {
    var inputs = new QueueStep.Inputs(time, 0, new PhaseTimer(() -> 0, 0), 0, 0);
    return new QueueStep(inputs, rules, rows);
  }
}
