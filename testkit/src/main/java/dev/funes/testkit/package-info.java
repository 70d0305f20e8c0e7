/**
 * Runs Funes in the tests of an application. {@link dev.funes.testkit.FunesServer} starts a node in
 * a separate process, from libraries that this jar carries as resources, so none of them is on the
 * application's class path.
 */
@NullMarked
package dev.funes.testkit;

import org.jspecify.annotations.NullMarked;
