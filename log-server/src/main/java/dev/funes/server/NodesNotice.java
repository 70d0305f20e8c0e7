package dev.funes.server;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.replication.metadata.MetadataGroup;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once after startup if the nodes of the cluster differ from those in the configuration file.
 * This is not an error, because the cluster manages its own membership.
 */
final class NodesNotice implements Consumer<ClusterView> {
  private static final Logger LOG = LoggerFactory.getLogger(NodesNotice.class);

  private final Placement configured;
  private final AtomicBoolean checked = new AtomicBoolean();

  private NodesNotice(Placement configured) {
    this.configured = configured;
  }

  static void listen(MetadataGroup metadata, Placement configured) {
    NodesNotice notice = new NodesNotice(configured);
    metadata.addListener(notice);
    notice.accept(metadata.view());
  }

  @Override
  public void accept(ClusterView view) {
    if (!view.members().founded() || !checked.compareAndSet(false, true)) {
      return;
    }
    List<String> actual = addresses(view.placement());
    List<String> listed = addresses(configured);
    if (!actual.equals(listed)) {
      LOG.info(
          "the configuration lists nodes {}, but the cluster has nodes {}; using the nodes of the cluster",
          listed,
          actual);
    }
  }

  private static List<String> addresses(Placement placement) {
    return placement.nodes().stream().map(NodesNotice::address).toList();
  }

  private static String address(NodeEndpoint node) {
    return node.id() + "=" + node.clientAddress();
  }
}
