/**
 * The stored state of a queue. {@code RowKeys} and {@code RowValues} are the format, and the
 * records here are the values. {@code RowDraft} collects the changes of one step.
 */
@NullMarked
package dev.funes.broker.queue.engine.rows;

import org.jspecify.annotations.NullMarked;
