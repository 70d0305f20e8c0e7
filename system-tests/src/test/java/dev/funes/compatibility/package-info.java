/**
 * Checks that this build keeps what released builds promised: the Java API, the gRPC API and the
 * stored data. The baselines are in {@code src/test/compatibility}.
 */
package dev.funes.compatibility;
