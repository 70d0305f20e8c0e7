/** Runs an S3-compatible server for the tests of several modules. */
@NullMarked
package dev.funes.store.testing;

import org.jspecify.annotations.NullMarked;
