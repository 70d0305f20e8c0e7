package dev.funes.broker.queue.engine.rows;

import dev.funes.proto.v1.DeadLetterReason;

/** A dead letter, which is only on disk. See {@link UnsettledRange} for the components. */
public record DeadLetterRow(
    long offset,
    DeadLetterReason reason,
    String detail,
    int deliveries,
    long millis,
    long key,
    RecordTraits traits) {}
