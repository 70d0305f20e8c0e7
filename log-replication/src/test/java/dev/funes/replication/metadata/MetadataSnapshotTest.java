package dev.funes.replication.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterMembers;
import dev.funes.raft.TermIndexed;
import dev.funes.replication.security.ProducerOwners;
import dev.funes.security.SecurityView;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataSnapshotTest {
  @Test
  void detachingCopiesOnlyTheProducerOwners() {
    ProducerOwners owners = new ProducerOwners();
    owners.allocate("alice", 1, 10);
    var snapshot =
        new MetadataSnapshot(
            new TermIndexed(1, 9),
            2,
            3,
            4,
            5,
            List.of(),
            null,
            ClusterMembers.NONE,
            4,
            SecurityView.EMPTY,
            owners,
            Catalog.EMPTY.withVersion(6));
    ByteBuffer before = snapshot.encode();

    MetadataSnapshot detached = snapshot.detached();
    owners.allocate("bob", 2, 10);

    assertThat(detached.encode()).isEqualTo(before).isNotEqualTo(snapshot.encode());
    assertThat(detached.catalog()).isSameAs(snapshot.catalog());
    assertThat(detached.topics()).isSameAs(snapshot.topics());
  }
}
