/** Runs several nodes in one process, for {@code funes dev} and for tests. */
@NullMarked
package dev.funes.server.dev;

import org.jspecify.annotations.NullMarked;
