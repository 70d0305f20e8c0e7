package dev.funes.stomp.transport;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.host.VirtualHosts;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.HostAdmission;
import dev.funes.listener.HostAuthority;
import dev.funes.listener.KnownHosts;
import dev.funes.security.Grantee;
import dev.funes.security.Principal;
import dev.funes.text.EditDistance;
import java.util.concurrent.CompletableFuture;

/**
 * Selects the virtual host for a {@code host} header. Most clients send the address that they
 * connect to, and mean the default one. Thread-safe.
 */
final class HostSelector {
  private static final String DEFAULT = "/";

  private final Broker broker;
  private final KnownHosts nodeNames;

  /** False until the first read barrier: a restarted node may not know all virtual hosts yet. */
  private volatile boolean caughtUp;

  HostSelector(Broker broker, KnownHosts nodeNames) {
    this.broker = broker;
    this.nodeNames = nodeNames;
  }

  CompletableFuture<String> select(String host, Principal user) {
    if (!mayBeAddress(host)) {
      return completedFuture(host);
    }
    // A virtual host that is named like the node must not capture the clients of the default one.
    if (host.isEmpty() || (isNodeName(host) && mayUseDefault(user))) {
      return completedFuture(DEFAULT);
    }
    if (caughtUp) {
      return completedFuture(isProvisioned(host, user) || isMisspelled(host) ? host : DEFAULT);
    }
    return BrokerCalls.retryIdempotent(broker.catalog()::sync)
        .thenCompose(_ -> {
          caughtUp = true;
          return select(host, user);
        });
  }

  private boolean mayBeAddress(String host) {
    return host.isEmpty() || host.contains(".") || host.contains(":") || isNodeName(host);
  }

  private boolean isNodeName(String host) {
    return HostAuthority.parse(host).filter(nodeNames::contains).isPresent();
  }

  private boolean mayUseDefault(Principal user) {
    return user.isUnrestricted() || HostAdmission.admits(broker, Grantee.of(user), DEFAULT);
  }

  private boolean isProvisioned(String host, Principal user) {
    return VirtualHosts.isStored(broker.catalog().current(), host)
        || broker.view().security().account(user.name()).permission(host, null) != null;
  }

  /** Such a client must get an error, because its messages would reach the wrong queues. */
  private boolean isMisspelled(String host) {
    return broker
        .catalog()
        .current()
        .from(CatalogKind.VIRTUAL_HOST, "")
        .map(CatalogEntry::name)
        .filter(name -> Math.abs(name.length() - host.length()) <= 1 && !isNodeName(name))
        .anyMatch(name -> EditDistance.between(name, host) == 1);
  }
}
