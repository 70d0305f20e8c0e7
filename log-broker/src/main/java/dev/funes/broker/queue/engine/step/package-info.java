/**
 * The context of one step: its time and budget ({@code QueueStep}), and what the queue's settings
 * mean for a record ({@code RecordRules}).
 */
@NullMarked
package dev.funes.broker.queue.engine.step;

import org.jspecify.annotations.NullMarked;
