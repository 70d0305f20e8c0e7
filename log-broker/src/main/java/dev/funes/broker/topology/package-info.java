/** Collects the reports of all nodes: their listener addresses and the Raft groups they lead. */
@NullMarked
package dev.funes.broker.topology;

import org.jspecify.annotations.NullMarked;
