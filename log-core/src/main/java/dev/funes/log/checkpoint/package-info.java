/**
 * Stores checkpoints on disk. A checkpoint is a directory with a manifest that records the applied
 * Raft index and the durable extent of every partition. It is written under a temporary name and
 * becomes visible through an atomic rename.
 */
@NullMarked
package dev.funes.log.checkpoint;

import org.jspecify.annotations.NullMarked;
