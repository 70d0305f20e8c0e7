/**
 * The queue engine, which runs on the leaders of the data Raft groups (ADR 74). This package has
 * its leadership and threads: {@code QueueEngine} takes the calls, and each queue's {@code
 * QueueRunner} advances its state machine in <i>steps</i>. A step is one change of the replicated
 * rows, which {@code StepWriter} proposes.
 *
 * <p>Each subpackage uses only those before it: {@code log}, {@code rows}, {@code step}, {@code
 * window}, {@code partition}, {@code transfer}, {@code machine} and {@code call}.
 */
@NullMarked
package dev.funes.broker.queue.engine;

import org.jspecify.annotations.NullMarked;
