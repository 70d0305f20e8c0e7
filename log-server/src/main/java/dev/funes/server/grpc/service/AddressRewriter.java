package dev.funes.server.grpc.service;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.funes.proto.v1.Error;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.server.grpc.transport.ErrorMapping;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;

/**
 * Replaces each {@link NodeAddress} in a response or an error with the node's advertised address.
 * The services therefore work with internal addresses only, and forwarded responses are covered
 * too. Responses are not inspected while no node advertises an address.
 */
final class AddressRewriter implements ServerInterceptor {
  private final AdvertisedAddresses addresses;

  AddressRewriter(AdvertisedAddresses addresses) {
    this.addresses = addresses;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          @SuppressWarnings("unchecked") // rewriting keeps the type of a message
          public void sendMessage(R response) {
            super.sendMessage(addresses.isEmpty() ? response : (R) rewrite((Message) response));
          }

          @Override
          public void close(Status status, Metadata trailers) {
            boolean unchanged = status.isOk() || addresses.isEmpty();
            super.close(status, unchanged ? trailers : rewrite(status, trailers));
          }
        },
        headers);
  }

  private Metadata rewrite(Status status, Metadata trailers) {
    Error error = ErrorMapping.detail(status.asRuntimeException(trailers));
    return error == null || !error.hasLeader()
        ? trailers
        : Objects.requireNonNull(ErrorMapping.status((Error) rewrite(error)).getTrailers());
  }

  /** Returns the argument if nothing changes. Record batches are never copied. */
  @SuppressWarnings("ReferenceEquality")
  private Message rewrite(Message message) {
    if (message instanceof NodeAddress address) {
      return addresses.forClients(address);
    }
    Message.Builder changed = null;
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      List<?> values = messagesIn(message, field);
      for (int i = 0; i < values.size(); i++) {
        Message value = (Message) values.get(i);
        Message rewritten = rewrite(value);
        if (rewritten != value) {
          changed = changed == null ? message.toBuilder() : changed;
          if (field.isRepeated()) {
            changed.setRepeatedField(field, i, rewritten);
          } else {
            changed.setField(field, rewritten);
          }
        }
      }
    }
    return changed == null ? message : changed.build();
  }

  private static List<?> messagesIn(Message message, FieldDescriptor field) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      return List.of();
    }
    if (field.isRepeated()) {
      return (List<?>) message.getField(field);
    }
    return message.hasField(field) ? List.of(message.getField(field)) : List.of();
  }
}
