/** Renders a run as an HTML chart of throughput, latency, faults and violations. */
@NullMarked
package dev.funes.chaos.timeline;

import org.jspecify.annotations.NullMarked;
