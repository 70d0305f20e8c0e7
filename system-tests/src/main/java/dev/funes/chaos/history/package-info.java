/**
 * The history of a run: every operation and fault with its times and result, and its file format.
 */
@NullMarked
package dev.funes.chaos.history;

import org.jspecify.annotations.NullMarked;
