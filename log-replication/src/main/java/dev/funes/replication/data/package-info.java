/**
 * Runs the data Raft groups of a node. Each group carries many partitions and the committed offsets
 * of many consumer groups. Background tasks reconcile partitions with the topic metadata, enforce
 * retention and expiry, and monitor disk space.
 */
@NullMarked
package dev.funes.replication.data;

import org.jspecify.annotations.NullMarked;
