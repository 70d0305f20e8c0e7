package dev.funes.replication.metadata;

import dev.funes.cluster.Placement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the initial placement of a new cluster in the metadata Raft group while this node leads
 * that group. Runs on the maintenance thread.
 */
public final class ClusterBootstrap {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);

  public static final int LOOK_MILLIS = 50;

  private final MetadataGroup metadata;
  private final Placement configured;
  private volatile boolean proposed;

  public ClusterBootstrap(MetadataGroup metadata, Placement configured) {
    this.metadata = metadata;
    this.configured = configured;
  }

  public void look() {
    if (!metadata.leads() || metadata.view().members().founded() || proposed) {
      return;
    }
    proposed = true;
    var _ =
        metadata
            .found(configured)
            .whenComplete(
                (outcome, failure) -> {
                  proposed = false; // to be tried again unless it is done
                  LOG.debug("storing the placement: {}", outcome, failure);
                });
  }
}
