package dev.funes.replication.metadata;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.log.LogSettings;
import java.util.List;

/** Gives the broker's tests the apply code of the metadata, which is private to this package. */
public final class AppliedMetadata {
  private ClusterView view =
      ClusterView.empty(
          Placement.of("test", List.of(new NodeEndpoint(new NodeId(1), "localhost", 1, 2, ""))));

  /** Starts with three data Raft groups and one topic, whose id is 1. */
  public AppliedMetadata(String topic, int partitions, LogSettings settings) {
    var create = new MetadataCommand.CreateTopic(topic, partitions, settings, 10);
    view = TopicApplier.after(view, TopicApplier.decide(view, create));
    view =
        view.with(view.placement(), view.members().withFounded())
            .withFeatureLevel(FeatureLevel.SUPPORTED);
  }

  public ClusterView view() {
    return view;
  }

  public PlacementOutcome apply(MoveMetadataCommand command) {
    var result = MoveDecisions.apply(view, MoveMetadataCommand.decode(command.encode()));
    view = result.view();
    return result.outcome();
  }
}
