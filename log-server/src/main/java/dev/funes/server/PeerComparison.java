package dev.funes.server;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.identity.IdentityRules;
import dev.funes.identity.PeerIdentity;
import dev.funes.identity.StoredIdentity;
import dev.funes.identity.Verdict;
import dev.funes.server.grpc.peer.IdentitySurvey;
import dev.funes.server.grpc.transport.PeerDialer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the other nodes for their identities, at the configured and the registered addresses. */
record PeerComparison(NodeConfig config, PeerDialer dialer) {
  IdentitySurvey ask(StoredIdentity own, boolean reconnects) throws InterruptedException {
    return IdentitySurvey.ask(
        dialer, own.identity(), addresses(own), StartupCheck.CONTACT_MILLIS, reconnects);
  }

  Collection<NodeEndpoint> addresses(StoredIdentity own) {
    Map<String, NodeEndpoint> addresses = new HashMap<>();
    Stream.concat(own.nodes().stream(), config.placement().nodes().stream())
        .forEach(node -> addresses.put(node.clientAddress(), node));
    addresses.remove(config.endpoint().clientAddress());
    return addresses.values();
  }

  /** Leaves out other clusters at addresses that the configuration has replaced. */
  List<PeerIdentity> responses(StoredIdentity own, IdentitySurvey survey) {
    return survey.identities().entrySet().stream()
        .filter(each -> {
          NodeEndpoint listed = config.placement().node(each.getKey().id());
          return listed == null
              || listed.equals(each.getKey())
              || each.getValue().knowsDataOf(own.identity());
        })
        .map(Map.Entry::getValue)
        .sorted(Comparator.comparing(PeerIdentity::id))
        .toList();
  }

  /** Records a final verdict in the data directory. */
  Verdict decide(StoredIdentity own, List<PeerIdentity> responses, IdentityRules.Phase phase) {
    Verdict verdict =
        new IdentityRules(own.identity(), ids(own.nodes()), ids(config.placement().nodes()))
            .decide(responses, phase);
    if (verdict instanceof Verdict.Stop stop && stop.isFinal()) {
      StartupCheck.markRejected(config.data(), stop.reason());
    }
    return verdict;
  }

  private static Set<NodeId> ids(List<NodeEndpoint> nodes) {
    return nodes.stream().map(NodeEndpoint::id).collect(Collectors.toSet());
  }
}
