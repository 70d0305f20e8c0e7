/** Measures traffic and lag, and keeps their recent history. */
@NullMarked
package dev.funes.broker.activity;

import org.jspecify.annotations.NullMarked;
