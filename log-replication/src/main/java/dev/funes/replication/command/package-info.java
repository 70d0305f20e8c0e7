/**
 * The commands of data Raft groups, their outcomes, and the binary encoding of Raft log entries and
 * replies. The encoding is stored on disk and exchanged between nodes of different versions, so it
 * must stay compatible.
 */
@NullMarked
package dev.funes.replication.command;

import org.jspecify.annotations.NullMarked;
