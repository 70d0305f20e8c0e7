/** Marks topics as mirrors, and stores the progress that their copiers report. */
@NullMarked
package dev.funes.broker.mirror;

import org.jspecify.annotations.NullMarked;
