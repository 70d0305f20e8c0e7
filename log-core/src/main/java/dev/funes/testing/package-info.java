/** Utilities shared by the tests of several modules and by the nodes that the build starts. */
@NullMarked
package dev.funes.testing;

import org.jspecify.annotations.NullMarked;
