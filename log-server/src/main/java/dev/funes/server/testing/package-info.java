/**
 * Runs a Funes cluster in tests. {@link dev.funes.server.testing.FunesCluster} is a JUnit extension
 * that starts real nodes in the test process, on free loopback ports and with a temporary data
 * directory. A test can stop, kill, restart and add nodes. JUnit Jupiter must be on the test class
 * path.
 */
@NullMarked
package dev.funes.server.testing;

import org.jspecify.annotations.NullMarked;
