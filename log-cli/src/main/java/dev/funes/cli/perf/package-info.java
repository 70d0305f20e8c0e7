/**
 * {@code funes perf}: load generators that measure a cluster through the public client. A run has a
 * warm-up phase and a measured phase. Each worker runs on its own thread and completes its
 * in-flight requests before the next phase starts. The command's thread collects the workers'
 * measurements once per interval.
 */
@NullMarked
package dev.funes.cli.perf;

import org.jspecify.annotations.NullMarked;
