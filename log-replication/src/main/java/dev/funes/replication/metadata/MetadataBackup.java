package dev.funes.replication.metadata;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.raft.TermIndexed;
import dev.funes.security.SecurityView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;

/** The metadata in a backup. Immutable. */
public final class MetadataBackup {
  /** Its name in the backup. */
  public static final String FILE = MetadataSnapshot.FILE;

  /** The identity of that file if the cluster had security. */
  public static final String SECURE = "secure";

  /**
   * The source went on allocating producer ids after the backup, and those producers may connect to
   * the restored cluster. If it allocated their ids again, it would drop records as duplicates.
   */
  static final long PRODUCER_IDS_SKIPPED = 1L << 28;

  /** Further producer ids for each of {@link #placedOn}'s skipped ids. */
  private static final long PRODUCER_IDS_PER_ID = 1_000;

  /**
   * The data Raft groups of a surviving node may refer to ids and versions that its metadata lacks.
   */
  private static final long IDS_SKIPPED = 100_000_000;

  private final MetadataSnapshot snapshot;
  private final Placement placement;

  /** The snapshot must have a placement. */
  MetadataBackup(MetadataSnapshot snapshot) {
    Placement stored = snapshot.placement();
    if (stored == null) {
      throw new IllegalStateException("the placement of the cluster is not stored yet");
    }
    this.snapshot = snapshot;
    this.placement = stored;
  }

  public static MetadataBackup decode(byte[] bytes) throws IOException {
    return new MetadataBackup(MetadataSnapshot.decode(bytes, Path.of(FILE)));
  }

  public byte[] encode() {
    ByteBuffer encoded = snapshot.encode();
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  /**
   * Returns the same metadata for a new cluster, whose file may give any number of Raft groups.
   *
   * @param fingerprint only directories of the restore with this fingerprint may register
   * @param idsSkipped is greater than in an earlier restore, whose producers may connect too
   * @param catalog replaces the backup's
   */
  public MetadataBackup placedOn(
      Placement configured, long fingerprint, int idsSkipped, Catalog catalog) {
    ClusterMembers members = ClusterMembers.NONE.withFounded();
    for (NodeEndpoint node : configured.nodes()) {
      members = members.withDataId(node.id(), ClusterMembers.reservation(fingerprint));
    }
    Placement next =
        new Placement(
                configured.clusterId(),
                configured.nodes(),
                configured.replicationFactor(),
                placement.readyRaftGroupCount())
            .withPartitions(placement.partitions());
    return new MetadataBackup(
        new MetadataSnapshot(
            snapshot.at(),
            snapshot.timeMillis(),
            snapshot.viewVersion() + 1,
            snapshot.lastTopicId(),
            nextProducerId(idsSkipped),
            snapshot.topics(),
            next,
            members,
            snapshot.featureLevel(),
            snapshot.security(),
            snapshot.producerOwners(),
            catalog));
  }

  /** Like {@link #placedOn}, for a cluster that is recovered from one node. */
  public MetadataBackup recovered(
      Placement next, ClusterMembers members, long term, int idsSkipped, Catalog catalog) {
    return new MetadataBackup(
        new MetadataSnapshot(
            new TermIndexed(term, snapshot.at().index() + IDS_SKIPPED),
            snapshot.timeMillis(),
            snapshot.viewVersion() + IDS_SKIPPED,
            snapshot.lastTopicId() + IDS_SKIPPED,
            nextProducerId(idsSkipped),
            snapshot.topics(),
            next,
            members,
            snapshot.featureLevel(),
            snapshot.security(),
            snapshot.producerOwners(),
            catalog.withVersion(catalog.version() + IDS_SKIPPED)));
  }

  private long nextProducerId(int idsSkipped) {
    return snapshot.nextProducerId() + PRODUCER_IDS_SKIPPED + idsSkipped * PRODUCER_IDS_PER_ID;
  }

  /** Whether it has users, access rules, roles, or producers that had logged in. */
  public boolean showsSecurity() {
    SecurityView security = snapshot.security();
    return !security.users().isEmpty()
        || !security.acls().isEmpty()
        || security.roles().size() > 0
        || !snapshot.producerOwners().isEmpty();
  }

  /** Writes the snapshot as a copied one, which needs no Raft log before it. */
  public void write(Path directory) throws IOException {
    snapshot.write(directory);
    new MetadataCopy(directory).markCopied(snapshot.at());
  }

  public TermIndexed at() {
    return snapshot.at();
  }

  public ClusterMembers members() {
    return snapshot.members();
  }

  public Placement placement() {
    return placement;
  }

  /** Without a Raft group that is being founded, which has no data yet. */
  public int dataRaftGroupCount() {
    return placement.readyRaftGroupCount();
  }

  public int featureLevel() {
    return snapshot.featureLevel();
  }

  public Collection<Topic> topics() {
    return snapshot.topics();
  }

  public ClusterView view() {
    return snapshot.view(placement);
  }

  public Catalog catalog() {
    return snapshot.catalog();
  }

  public int topicCount() {
    return snapshot.topics().size();
  }

  public int partitionCount() {
    return snapshot.topics().stream().mapToInt(Topic::partitionCount).sum();
  }
}
