package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.identity.IdentityText;
import dev.funes.security.Principal;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The headers that only nodes may send. */
public final class NodeHeaders {
  private static final Metadata.Key<String> FROM_NODE =
      Metadata.Key.of("funes-from-node", Metadata.ASCII_STRING_MARSHALLER);

  /** UTF-8 text: the kind, expiry, credential version and name, separated by spaces. */
  private static final Metadata.Key<byte[]> PRINCIPAL =
      Metadata.Key.of("funes-principal-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** UTF-8 lines: the issuer of a token, then each of its groups. */
  private static final Metadata.Key<byte[]> TOKEN =
      Metadata.Key.of("funes-token-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /** The client's address, on a stream that the sender relays without having authorized it. */
  private static final Metadata.Key<String> RELAYED_FOR =
      Metadata.Key.of("funes-relayed-for", Metadata.ASCII_STRING_MARSHALLER);

  static final Metadata.Key<String> IDENTITY =
      Metadata.Key.of(IdentityText.HEADER, Metadata.ASCII_STRING_MARSHALLER);

  /** Sent by checks that open no data, such as those before a start. */
  static final String NO_IDENTITY = "none";

  private NodeHeaders() {}

  /** Makes the calls on a channel carry a client's principal, unless it is unrestricted. */
  public static Channel onBehalfOf(Principal principal, Channel channel) {
    return principal.isUnrestricted() ? channel : attach(of(principal), channel);
  }

  /** Like {@link #onBehalfOf}, but the receiver must authorize the requests. */
  static Channel relayedFor(Principal principal, String host, Channel channel) {
    if (principal.isUnrestricted()) {
      return channel;
    }
    Metadata headers = of(principal);
    headers.put(RELAYED_FOR, host);
    return attach(headers, channel);
  }

  /** Marks calls as coming from a node with an identity. */
  static ClientInterceptor fromNodeInterceptor(Supplier<String> identity) {
    return new ClientInterceptor() {
      @Override
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(ClientCall.Listener<R> listener, Metadata headers) {
            headers.put(FROM_NODE, "1");
            headers.put(IDENTITY, identity.get());
            super.start(listener, headers);
          }
        };
      }
    };
  }

  static boolean anyIn(Metadata headers) {
    return headers.containsKey(FROM_NODE)
        || headers.containsKey(PRINCIPAL)
        || headers.containsKey(TOKEN)
        || headers.containsKey(RELAYED_FOR);
  }

  /** Returns null if the sender calls on its own behalf. */
  static @Nullable Principal principal(Metadata headers) {
    try {
      byte[] value = headers.get(PRINCIPAL);
      if (value == null) {
        return null;
      }
      String[] parts = new String(value, StandardCharsets.UTF_8).split(" ", 4);
      byte[] token = headers.get(TOKEN);
      List<String> lines =
          List.of((token == null ? "" : new String(token, StandardCharsets.UTF_8)).split("\n", -1));
      return new Principal(
          parts[3],
          Principal.Kind.valueOf(parts[0]),
          Long.parseLong(parts[1]),
          Long.parseLong(parts[2]),
          lines.getFirst(),
          Set.copyOf(lines.subList(1, lines.size())));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new BrokerException(
          BrokerErrors.invalid(
              PRINCIPAL.name(), "the header " + PRINCIPAL.name() + " is malformed"));
    }
  }

  /** Returns null unless the call is relayed. */
  static @Nullable String relayedHost(Metadata headers) {
    return headers.get(RELAYED_FOR);
  }

  static Metadata of(Principal principal) {
    String text =
        String.join(
            " ",
            principal.kind().name(),
            Long.toString(principal.expiresAtMillis()),
            Long.toString(principal.credentialVersion()),
            principal.name());
    Metadata headers = new Metadata();
    headers.put(PRINCIPAL, text.getBytes(StandardCharsets.UTF_8));
    if (!principal.issuer().isEmpty() || !principal.groups().isEmpty()) {
      StringJoiner lines = new StringJoiner("\n").add(principal.issuer());
      principal.groups().forEach(lines::add);
      headers.put(TOKEN, lines.toString().getBytes(StandardCharsets.UTF_8));
    }
    return headers;
  }

  private static Channel attach(Metadata headers, Channel channel) {
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
