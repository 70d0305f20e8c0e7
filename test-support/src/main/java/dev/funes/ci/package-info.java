/**
 * Runs the slow test tier within a time budget, for {@code .ci/slow-tests}. {@link
 * dev.funes.ci.SlowTests} is the entry point, and needs only the JDK on its class path.
 */
@NullMarked
package dev.funes.ci;

import org.jspecify.annotations.NullMarked;
