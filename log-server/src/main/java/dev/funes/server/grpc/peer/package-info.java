/**
 * Calls between nodes: the broker's {@link dev.funes.broker.PeerClient}, and the services that copy
 * checkpoints, repair segments and report disk space.
 */
@NullMarked
package dev.funes.server.grpc.peer;

import org.jspecify.annotations.NullMarked;
