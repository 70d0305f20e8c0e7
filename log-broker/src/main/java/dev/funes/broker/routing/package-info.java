/**
 * Resolves the topic, Raft group and leader of a request. Read barriers ensure that a lookup sees
 * everything that was committed before it.
 */
@NullMarked
package dev.funes.broker.routing;

import org.jspecify.annotations.NullMarked;
