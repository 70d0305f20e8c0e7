/** Scenarios, which combine faults with a workload, and the commands that run them. */
@NullMarked
package dev.funes.chaos.scenario;

import org.jspecify.annotations.NullMarked;
