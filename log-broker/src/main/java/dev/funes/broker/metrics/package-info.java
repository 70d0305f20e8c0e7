/** The metrics and the readiness of a node. */
@NullMarked
package dev.funes.broker.metrics;

import org.jspecify.annotations.NullMarked;
