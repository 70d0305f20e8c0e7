package dev.funes.server.grpc.transport;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/**
 * Limits the request of a call that needs no identity. gRPC has one size limit for all methods,
 * which admits whole batches, and shows a message to interceptors only when it is complete. A
 * tracer sees the bytes as they arrive.
 */
public final class UnauthenticatedRequests extends ServerStreamTracer.Factory {

  private static final int BYTES_MAX = 1 << 10;
  private static final ServerStreamTracer UNLIMITED = new ServerStreamTracer() {};

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return RpcAccess.DECLARED.get(method) == RpcAccess.ANYONE ? new Limited() : UNLIMITED;
  }

  /** Throws where gRPC enforces its own limit, so the call ends in the same way. */
  private static final class Limited extends ServerStreamTracer {
    private long wireBytes;
    private long uncompressedBytes;

    @Override
    public synchronized void inboundWireSize(long bytes) {
      wireBytes += bytes;
      requireWithinLimit(wireBytes);
    }

    @Override
    public synchronized void inboundUncompressedSize(long bytes) {
      uncompressedBytes += bytes;
      requireWithinLimit(uncompressedBytes);
    }

    private static void requireWithinLimit(long bytes) {
      if (bytes > BYTES_MAX) {
        throw Status.RESOURCE_EXHAUSTED
            .withDescription("a health request must have at most " + BYTES_MAX + " bytes")
            .asRuntimeException();
      }
    }
  }
}
