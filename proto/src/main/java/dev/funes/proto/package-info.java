/**
 * Code that nodes and clients share in addition to the generated messages: zero-copy access to the
 * batches in a message, channel targets, a channel that limits stream resets, and the cancellation
 * of response streams.
 */
@NullMarked
package dev.funes.proto;

import org.jspecify.annotations.NullMarked;
