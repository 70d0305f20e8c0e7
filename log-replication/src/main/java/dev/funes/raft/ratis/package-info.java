/**
 * Extends and configures Apache Ratis: the adapter that drives a Raft group's state machine, the
 * leader's log appenders, the follower's entry intake, snapshot installation, and conversions
 * between Funes and Ratis types.
 */
@NullMarked
package dev.funes.raft.ratis;

import org.jspecify.annotations.NullMarked;
