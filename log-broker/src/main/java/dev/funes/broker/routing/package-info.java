/**
 * Finds where a request belongs: its topic, its Raft group and the leader of that group. Read
 * barriers make sure that a lookup sees everything committed before it.
 */
@NullMarked
package dev.funes.broker.routing;

import org.jspecify.annotations.NullMarked;
