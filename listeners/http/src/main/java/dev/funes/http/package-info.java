/** The HTTP listener. */
@NullMarked
package dev.funes.http;

import org.jspecify.annotations.NullMarked;
