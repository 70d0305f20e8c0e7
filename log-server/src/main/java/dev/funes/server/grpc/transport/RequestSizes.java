package dev.funes.server.grpc.transport;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DeduplicationPeerServiceGrpc;
import dev.funes.proto.v1.LoginServiceGrpc;
import dev.funes.proto.v1.SharedAppendPeerServiceGrpc;
import dev.funes.record.RecordBatch;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.Set;

/**
 * Limits the size of a request by its method. gRPC has one limit for all methods, and shows a
 * message to interceptors only when it is complete. A tracer sees the bytes as they arrive.
 */
public final class RequestSizes extends ServerStreamTracer.Factory {
  /** The allowance for names, ids and framing in a request, in addition to its batch. */
  private static final int SLACK_BYTES = 64 << 10;

  /** The limit of gRPC itself. Only nodes send requests of this size, one at a time. */
  public static final int BYTES_MAX = RecordBatch.BYTES_MAX + SLACK_BYTES;

  private static final int ANONYMOUS_BYTES_MAX = 1 << 10;
  private static final int REFLECTION_BYTES_MAX = 4 << 10;
  private static final Set<String> LARGE_PEER_CALLS =
      Set.of(
          ClusterServiceGrpc.getApplyMoveStepMethod().getFullMethodName(),
          ClusterServiceGrpc.getDecideMoveMethod().getFullMethodName(),
          DeduplicationPeerServiceGrpc.getAppendOnceMethod().getFullMethodName(),
          DeduplicationPeerServiceGrpc.getFindIdsMethod().getFullMethodName(),
          SharedAppendPeerServiceGrpc.getAppendSharedMethod().getFullMethodName());
  private static final ServerStreamTracer UNLIMITED = new ServerStreamTracer() {};

  private final int bytesMax;

  public RequestSizes(int batchBytesMax) {
    // A batch of up to twice the limit gets an error response; a larger one ends its stream.
    this.bytesMax = 2 * Math.min(batchBytesMax, RecordBatch.UNSPLIT_BYTES_MAX) + SLACK_BYTES;
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    if (RpcAccess.DECLARED.get(method) == RpcAccess.ANYONE) {
      return new Limited(
          method.startsWith(LoginServiceGrpc.SERVICE_NAME) ? "a login request" : "a health request",
          ANONYMOUS_BYTES_MAX);
    }
    if (method.startsWith(ServerReflectionGrpc.SERVICE_NAME)) {
      return new Limited("a reflection request", REFLECTION_BYTES_MAX);
    }
    return LARGE_PEER_CALLS.contains(method) ? UNLIMITED : new Limited("a request", bytesMax);
  }

  /** Throws where gRPC enforces its own limit, so the call ends in the same way. */
  private static final class Limited extends ServerStreamTracer {
    private final String subject;
    private final int bytesMax;
    private long wireBytes;
    private long uncompressedBytes;

    Limited(String subject, int bytesMax) {
      this.subject = subject;
      this.bytesMax = bytesMax;
    }

    @Override
    public synchronized void inboundMessageRead(int number, long wireSize, long uncompressedSize) {
      wireBytes = 0;
      uncompressedBytes = 0;
    }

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

    private void requireWithinLimit(long bytes) {
      if (bytes > bytesMax) {
        throw Status.RESOURCE_EXHAUSTED
            .withDescription(subject + " must have at most " + bytesMax + " bytes")
            .asRuntimeException();
      }
    }
  }
}
