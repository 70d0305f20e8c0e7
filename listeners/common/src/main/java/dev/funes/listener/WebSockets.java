package dev.funes.listener;

import dev.funes.broker.ListenerAddress;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lets a port serve its protocol over WebSocket as well. The protocol's handlers read and write
 * {@link ByteBuf}s either way, and must not write before they have read. Thread-safe.
 */
public final class WebSockets {
  private final List<String> subprotocols;
  private final boolean prefersText;
  private final KnownHosts hosts;
  private final Set<String> origins;
  private final String listener;

  /**
   * Reads the listener's setting {@code allowed-origins}.
   *
   * @param subprotocols in the order of preference
   * @param prefersText true to send what is valid UTF-8 as text; false to use binary messages only,
   *     in both directions
   */
  public WebSockets(ListenerAddress address, List<String> subprotocols, boolean prefersText) {
    this.subprotocols = List.copyOf(subprotocols);
    this.prefersText = prefersText;
    this.hosts = new KnownHosts(address);
    this.listener = address.listener();
    this.origins =
        address.setting("allowed-origins").stream()
            .map(WebSockets::normalize)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Adds the handler that recognizes a WebSocket handshake. Call it before adding others. */
  void install(AcceptedClient client, MemoryBudget memory) {
    client.channel().pipeline().addLast(new WebSocketUpgrade(this, client, memory));
  }

  List<String> subprotocols() {
    return subprotocols;
  }

  boolean prefersText() {
    return prefersText;
  }

  String originsKey() {
    return listener + "-allowed-origins";
  }

  /**
   * Browsers always send an origin. Other clients send none, or the address that they connect to,
   * which no page can have, because this port serves none.
   */
  boolean allows(@Nullable String origin, String host) {
    if (origin == null || origins.contains("*") || origins.contains(normalize(origin))) {
      return true;
    }
    String authority = origin.replaceFirst("^(https?|wss?)://", "");
    return authority.equalsIgnoreCase(host)
        && HostAuthority.parse(host).filter(hosts::contains).isPresent();
  }

  /** Browsers write an origin in lower case, without a slash and without a default port. */
  private static String normalize(String origin) {
    return origin
        .toLowerCase(Locale.ROOT)
        .replaceFirst("/$", "")
        .replaceFirst("^(http://.*):80$", "$1")
        .replaceFirst("^(https://.*):443$", "$1");
  }
}
