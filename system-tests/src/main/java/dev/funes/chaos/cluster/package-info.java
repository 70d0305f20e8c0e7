/** Runs a cluster of node processes. As root, each node has its own network namespace and disk. */
@NullMarked
package dev.funes.chaos.cluster;

import org.jspecify.annotations.NullMarked;
