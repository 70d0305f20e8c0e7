/** Compares text, to suggest corrections for mistyped names. */
@NullMarked
package dev.funes.text;

import org.jspecify.annotations.NullMarked;
