package dev.funes.gateway;

import dev.funes.broker.Broker;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Catalog;
import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.SemanticsBoundary;
import dev.funes.security.Grantee;
import dev.funes.security.Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients with their stored sessions across the upgrade to feature level 13. Below it, some
 * ways to name a virtual host had no effect, so those clients have their messages in the default
 * one.
 */
public final class OlderVirtualHosts {
  /** The listener option that lets those clients select older virtual hosts too. */
  public static final String OPTION = "select-older-virtual-hosts";

  private static final Logger LOG = LoggerFactory.getLogger(OlderVirtualHosts.class);

  private OlderVirtualHosts() {}

  /** Returns true, and warns, if a client that names this virtual host in such a way stays. */
  public static boolean staysInDefault(Broker broker, Principal user, String host) {
    boolean stays =
        !host.equals(ResourceNames.DEFAULT_VIRTUAL_HOST)
            && isOlder(broker, host)
            && mayUseDefault(broker, user);
    if (stays) {
      LOG.warn(
          "a client that names virtual host '{}' stays in the default one, as before feature level 13; the option {} changes that",
          GatewayException.shown(host),
          OPTION);
    }
    return stays;
  }

  public static boolean mayUseDefault(Broker broker, Principal user) {
    return user.isUnrestricted()
        || HostAdmission.admits(broker, Grantee.of(user), ResourceNames.DEFAULT_VIRTUAL_HOST);
  }

  /** In an upgraded cluster, a virtual host is newer only if it was stored and first used since. */
  private static boolean isOlder(Broker broker, String host) {
    int level = broker.view().featureLevel();
    Catalog catalog = broker.catalog().current();
    long firstLaterId = SemanticsBoundary.of(level, catalog).firstLaterId();
    CatalogEntry stored = catalog.get(CatalogKind.VIRTUAL_HOST, host);
    CatalogEntry topics =
        catalog.get(CatalogKind.EXCHANGE, ResourceNames.exchangeTopic(host, TopicSession.EXCHANGE));
    return (stored == null ? 0 : stored.id()) < firstLaterId
        || (topics != null && topics.id() < firstLaterId);
  }
}
