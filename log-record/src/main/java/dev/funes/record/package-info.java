/**
 * Kafka's record batch format, version 2, which Funes uses on the wire and on disk. {@link
 * dev.funes.record.RecordBatchBuilder} writes batches, {@link dev.funes.record.RecordBatch} reads
 * them in place, and {@link dev.funes.record.BatchValidator} checks them before they enter a log.
 * This package does no file or network I/O.
 */
@NullMarked
package dev.funes.record;

import org.jspecify.annotations.NullMarked;
