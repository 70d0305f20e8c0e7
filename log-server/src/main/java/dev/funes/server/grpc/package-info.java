/** Settings of the gRPC listener. The subpackages implement it. */
@NullMarked
package dev.funes.server.grpc;

import org.jspecify.annotations.NullMarked;
