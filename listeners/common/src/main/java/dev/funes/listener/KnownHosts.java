package dev.funes.listener;

import dev.funes.broker.ListenerAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names under which clients may reach a listener. A browser that uses another name may be the
 * victim of DNS rebinding. Thread-safe.
 */
public final class KnownHosts {
  private final Set<String> names;
  private final boolean hasAnyShortName;

  public KnownHosts(ListenerAddress address) {
    this(address, List.of());
  }

  public KnownHosts(ListenerAddress address, List<String> furtherHosts) {
    hasAnyShortName = address.hasOption(ListenerAddress.ANY_SHORT_HOST);
    names =
        Stream.of(
                List.of("localhost", address.advertised().host()),
                address.bindHosts(),
                address.otherHosts(),
                furtherHosts)
            .flatMap(List::stream)
            .map(HostAuthority::normalize)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Every IP address is known, because rebinding needs a name. */
  public boolean contains(HostAuthority authority) {
    return authority.isIpAddress()
        || names.contains(authority.host())
        || (hasAnyShortName && !authority.host().contains("."));
  }
}
