/** Background tasks and their failures, futures, and pacing, for all layers of a node. */
@NullMarked
package dev.funes.concurrent;

import org.jspecify.annotations.NullMarked;
