package dev.funes.replication.metadata;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.Placement;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the initial placement of a new cluster, and later its UUID, in the metadata Raft group
 * while this node leads that group. Runs on the maintenance thread.
 */
public final class ClusterBootstrap {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

  public static final int POLL_MILLIS = 50;

  private final MetadataGroup metadata;
  private final Placement configured;
  private volatile boolean proposed;

  public ClusterBootstrap(MetadataGroup metadata, Placement configured) {
    this.metadata = metadata;
    this.configured = configured;
  }

  public void poll() {
    ClusterView view = metadata.view();
    boolean needsUuid =
        view.featureLevel() >= FeatureLevel.OLDEST && view.members().uuid().isEmpty();
    if (!metadata.leads() || (view.members().founded() && !needsUuid) || proposed) {
      return;
    }
    proposed = true;
    var _ =
        (needsUuid ? metadata.setUuid(UUID.randomUUID()) : metadata.found(configured))
            .whenComplete((outcome, failure) -> {
              proposed = false; // The next poll retries if necessary.
              LOG.debug("storing the placement or UUID: {}", outcome, failure);
            });
  }
}
