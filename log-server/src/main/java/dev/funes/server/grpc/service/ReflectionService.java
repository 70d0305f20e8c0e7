package dev.funes.server.grpc.service;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;

/**
 * gRPC's reflection service, without its response to a cancellation. A request that is too large
 * cancels its call, and that response could replace the error that names the limit. Thread-safe.
 */
final class ReflectionService implements ServerInterceptor {
  private ReflectionService() {}

  static ServerServiceDefinition create() {
    return ServerInterceptors.intercept(
        ProtoReflectionServiceV1.newInstance(), new ReflectionService());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onCancel() {}
    };
  }
}
