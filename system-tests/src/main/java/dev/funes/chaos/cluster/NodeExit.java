package dev.funes.chaos.cluster;

/**
 * The exit of a node process.
 *
 * @param nanoTime its {@link System#nanoTime}
 * @param code the exit code; 128 plus the signal number if it was killed
 * @param expected whether the harness may have caused it
 */
public record NodeExit(int nodeId, long nanoTime, int code, boolean expected) {}
