/**
 * The state machine of a data Raft group. It applies committed entries to partition logs, producer
 * state and consumer groups. Applying is deterministic and defined for every command: it reads no
 * clock and no node setting, so replicas that apply the same entries are identical byte for byte.
 */
@NullMarked
package dev.funes.replication.apply;

import org.jspecify.annotations.NullMarked;
