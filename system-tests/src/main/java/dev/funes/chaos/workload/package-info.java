/** Producers, consumers and watchers that record their operations in the history. */
@NullMarked
package dev.funes.chaos.workload;

import org.jspecify.annotations.NullMarked;
