package dev.funes.server.grpc.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.proto.InPlace;
import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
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
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that requests take once they are decompressed and parsed, and rejects a
 * malformed one with a descriptive error. By default, gRPC would report an application failure and
 * log a stack trace. Thread-safe.
 */
public final class RequestParsing {
  /** The work of a cancelled call may still wait in a queue, with its request. */
  private static final Executor AFTER_ABANDONED_WORK =
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private final RequestMemory memory = new RequestMemory();

  /** Wraps a service, so that each request is checked before the service parses it. */
  public ServerServiceDefinition checking(BindableService service) {
    return ServerInterceptors.intercept(
        ServerInterceptors.useMarshalledMessages(
            service.bindService(), new PassThroughMarshaller()),
        new ServerInterceptor() {
          @Override
          public <Q, R> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            var checked = new CheckedCall<>(call);
            return checked.new Events(next.startCall(checked, headers));
          }
        });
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

  /**
   * Holds the memory of a single request until its response, or until its stream of responses
   * starts. Streams of requests have their own back-pressure.
   */
  private final class CheckedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private volatile @Nullable Runnable reservation;

    CheckedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      release();
      super.close(status, trailers);
    }

    private void release() {
      Runnable held = reservation;
      if (held != null) {
        held.run();
      }
    }

    @SuppressWarnings("unchecked") // The marshaller makes every request a stream.
    private Q check(Q message) throws IOException {
      MethodDescriptor<Q, R> method = getMethodDescriptor();
      if (RpcAccess.DECLARED.get(method.getFullMethodName()) == RpcAccess.NODES) {
        return message; // A node cannot split its request, whose size follows from stored state.
      }
      var schema =
          (ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
      byte[] bytes = InPlace.read((InputStream) message);
      long entries = RequestEntries.count(schema.getMethodDescriptor().getInputType(), bytes);
      long heapBytes = bytes.length + entries * RequestEntries.HEAP_BYTES;
      if (heapBytes > RequestMemory.UNCOUNTED_BYTES_MAX
          && reservation == null
          && method.getType().clientSendsOneMessage()
          && RpcAccess.DECLARED.get(method.getFullMethodName()) == RpcAccess.CLIENTS) {
        reservation =
            memory.reserve(GrpcCaller.current().context(false).principal().name(), heapBytes);
      }
      return (Q) new InPlace.Bytes(bytes);
    }

    private final class Events extends SimpleForwardingServerCallListener<Q> {
      private boolean rejected;
      private boolean started;

      Events(ServerCall.Listener<Q> handler) {
        super(handler);
      }

      @Override
      public void onMessage(Q message) {
        try {
          if (!rejected) {
            super.onMessage(check(message));
          }
        } catch (BrokerException e) {
          reject(ErrorMapping.status(e.error()));
        } catch (IOException e) {
          reject(malformed(e));
        } catch (StatusRuntimeException e) {
          if (e.getCause() instanceof InvalidProtocolBufferException cause) {
            reject(malformed(cause));
          } else if (e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
            reject(e); // It was too large once decompressed.
          } else {
            throw e;
          }
        }
      }

      @Override
      public void onHalfClose() {
        if (!rejected) {
          super.onHalfClose();
          started = true;
        }
        if (!getMethodDescriptor().getType().serverSendsOneMessage()) {
          release();
        }
      }

      @Override
      public void onCancel() {
        Runnable held = reservation;
        if (started && held != null) {
          AFTER_ABANDONED_WORK.execute(held);
        } else {
          release();
        }
        super.onCancel();
      }

      @Override
      public void onComplete() {
        release();
        super.onComplete();
      }

      private void reject(StatusRuntimeException rejection) {
        rejected = true;
        close(
            rejection.getStatus(),
            Objects.requireNonNullElseGet(rejection.getTrailers(), Metadata::new));
      }
    }
  }

  private static StatusRuntimeException malformed(IOException cause) {
    return ErrorMapping.status(
        BrokerErrors.invalid(
            "request", "the request is not a well-formed protobuf message: " + cause.getMessage()));
  }
}
