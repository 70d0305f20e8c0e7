/**
 * The time on which a majority of the nodes agree (ADR 136). A node reads the wall clock only here.
 *
 * <p>{@link dev.funes.time.ClusterTime} is what other code uses. {@code Timeline} has the rules,
 * and {@code ClockVote} finds the majority. Neither reads a clock or calls another node.
 */
@NullMarked
package dev.funes.time;

import org.jspecify.annotations.NullMarked;
