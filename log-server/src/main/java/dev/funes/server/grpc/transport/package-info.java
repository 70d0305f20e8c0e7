/**
 * Code shared by the gRPC services and the calls to other nodes: connections, channels, and
 * conversions between protobuf messages and broker types.
 */
@NullMarked
package dev.funes.server.grpc.transport;

import org.jspecify.annotations.NullMarked;
