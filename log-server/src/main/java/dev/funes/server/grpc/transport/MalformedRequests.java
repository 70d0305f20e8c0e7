package dev.funes.server.grpc.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.BrokerErrors;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;

/**
 * Rejects a malformed protobuf request with a descriptive error. By default, gRPC would report an
 * application failure and log a stack trace.
 */
public final class MalformedRequests implements ServerInterceptor {
  private MalformedRequests() {}

  /** Wraps a service to receive raw bytes, so that this interceptor can catch parse errors. */
  public static ServerServiceDefinition rejecting(BindableService service) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useMarshalledMessages(
            service.bindService(), new PassThroughMarshaller()),
        new MalformedRequests());
  }

  /** Passes streams through. gRPC's stream marshaller would make an extra copy of each response. */
  private static final class PassThroughMarshaller
      implements MethodDescriptor.Marshaller<InputStream> {
    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      return message;
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private boolean rejected;

      @Override
      public void onMessage(Q message) {
        try {
          if (!rejected) {
            super.onMessage(message);
          }
        } catch (StatusRuntimeException e) {
          if (e.getCause() instanceof InvalidProtocolBufferException malformed) {
            reject(call, malformed);
          } else if (e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
            call.close(e.getStatus(), new Metadata()); // It was too large once decompressed.
          } else {
            throw e;
          }
          rejected = true;
        }
      }

      @Override
      public void onHalfClose() {
        if (!rejected) {
          super.onHalfClose();
        }
      }
    };
  }

  private static void reject(ServerCall<?, ?> call, InvalidProtocolBufferException malformed) {
    StatusRuntimeException rejection =
        ErrorMapping.status(
            BrokerErrors.invalid(
                "request",
                "the request is not a well-formed protobuf message: " + malformed.getMessage()));
    Metadata trailers = Status.trailersFromThrowable(rejection);
    call.close(rejection.getStatus(), trailers == null ? new Metadata() : trailers);
  }
}
