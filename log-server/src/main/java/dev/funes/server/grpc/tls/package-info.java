/** TLS on the gRPC port and on the channels to other nodes. */
@NullMarked
package dev.funes.server.grpc.tls;

import org.jspecify.annotations.NullMarked;
