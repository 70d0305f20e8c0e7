/** Serves the files of the web console. */
@NullMarked
package dev.funes.http.console;

import org.jspecify.annotations.NullMarked;
