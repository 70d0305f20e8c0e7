/**
 * What the gRPC services and the calls to other nodes share: connections, channels, and the
 * conversion between protobuf messages and the types of the broker.
 */
@NullMarked
package dev.funes.server.grpc.transport;

import org.jspecify.annotations.NullMarked;
