/**
 * Immutable maps whose versions share structure, so that they are cheap to change and compare, and
 * an LRU cache.
 */
@NullMarked
package dev.funes.collect;

import org.jspecify.annotations.NullMarked;
