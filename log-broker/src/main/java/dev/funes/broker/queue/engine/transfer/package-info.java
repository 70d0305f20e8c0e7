/**
 * Carries the state of a queue from one set of rows to another, for a restore (ADR 145). {@code
 * StateExport} describes a partition's state in pages, and {@code StateImport} checks them and
 * builds new rows. Both work through {@code QueuePartitionState}, so no page has a raw row, and
 * every count and index is derived again.
 */
@NullMarked
package dev.funes.broker.queue.engine.transfer;

import org.jspecify.annotations.NullMarked;
