/**
 * Keeps the voters of each Raft group in line with the placement. It starts and removes local
 * replicas as the placement changes, and lets a replica that has lost its data rejoin its group.
 */
@NullMarked
package dev.funes.replication.membership;

import org.jspecify.annotations.NullMarked;
