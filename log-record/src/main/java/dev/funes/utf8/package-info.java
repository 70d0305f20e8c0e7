/** Reads the text files that users save. Internal: it is not part of the client API. */
@NullMarked
package dev.funes.utf8;

import org.jspecify.annotations.NullMarked;
