/**
 * The keyed state of a Raft group: consumer groups with their offsets, history and bookmarks, and
 * each producer's latest sequence numbers. Each replica has one RocksDB database, written only by
 * the apply thread. RocksDB's write-ahead log is off: a restart restores the newest checkpoint and
 * replays the Raft log. No other package imports RocksDB.
 */
@NullMarked
package dev.funes.state;

import org.jspecify.annotations.NullMarked;
