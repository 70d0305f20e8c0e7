package dev.funes.server;

import dev.funes.cluster.ClusterView;
import dev.funes.replication.metadata.MetadataGroup;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the cluster's feature level in {@code node.json}, so that a build that does not support
 * the level stops before it opens any data.
 */
final class DowngradeGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DowngradeGuard.class);

  private final Path directory;
  private NodeIdentity stored;

  private DowngradeGuard(Path directory, NodeIdentity stored) {
    this.directory = directory;
    this.stored = stored;
  }

  /** Nothing else may write the file after this call. */
  static void start(MetadataGroup metadata, Path directory, NodeIdentity stored) {
    DowngradeGuard guard = new DowngradeGuard(directory, stored);
    metadata.addListener(guard::update);
    guard.update(metadata.view());
  }

  private synchronized void update(ClusterView view) {
    if (view.featureLevel() <= stored.featureLevel()) {
      return;
    }
    NodeIdentity raised = stored.withFeatureLevel(view.featureLevel());
    try {
      raised.write(directory);
      stored = raised;
      LOG.info("node {}: the cluster is at feature level {}", raised.node(), raised.featureLevel());
    } catch (IOException e) {
      // Not fatal: an older build also stops at the metadata. The next view or start retries.
      LOG.warn("failed to record the feature level in {}", directory.resolve(IdentityFile.NAME), e);
    }
  }
}
