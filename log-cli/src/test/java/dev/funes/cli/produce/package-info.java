/** Unit tests. Tests that need a cluster are in the parent package. */
@NullMarked
package dev.funes.cli.produce;

import org.jspecify.annotations.NullMarked;
