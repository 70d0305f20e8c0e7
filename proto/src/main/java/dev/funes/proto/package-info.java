/**
 * Code that nodes and clients share in addition to the generated messages: zero-copy access to the
 * batches in a message, and channel targets.
 */
@NullMarked
package dev.funes.proto;

import org.jspecify.annotations.NullMarked;
