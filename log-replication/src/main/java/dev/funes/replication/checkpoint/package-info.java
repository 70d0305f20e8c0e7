/**
 * Takes checkpoints of data Raft groups and transfers checkpoints between nodes. A replica that is
 * too far behind to catch up from the Raft log copies a checkpoint from another node at a limited
 * rate and then switches to it.
 */
@NullMarked
package dev.funes.replication.checkpoint;

import org.jspecify.annotations.NullMarked;
