/**
 * Code that nodes and clients share in addition to the generated messages: zero-copy access to the
 * batches in a message, channel targets, and a channel that limits stream resets.
 */
@NullMarked
package dev.funes.proto;

import org.jspecify.annotations.NullMarked;
