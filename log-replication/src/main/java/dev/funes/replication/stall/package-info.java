/**
 * Detects replicas that have stopped making progress and recovers them, by restarting replication
 * to a follower, transferring leadership or restarting the local replica.
 */
@NullMarked
package dev.funes.replication.stall;

import org.jspecify.annotations.NullMarked;
