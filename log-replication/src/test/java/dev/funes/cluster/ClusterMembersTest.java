package dev.funes.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClusterMembersTest {
  private static final NodeId NODE = new NodeId(1);

  private static String restoredWith(long fingerprint) {
    return new UUID(fingerprint, UUID.randomUUID().getLeastSignificantBits()).toString();
  }

  @Test
  void aReservedNodeAdmitsOneDirectoryOfItsRestore() {
    ClusterMembers reserved = ClusterMembers.NONE.withDataId(NODE, ClusterMembers.reservation(7));
    String first = restoredWith(7);

    assertThat(reserved.admits(NODE, UUID.randomUUID().toString())).isFalse();
    assertThat(reserved.admits(NODE, restoredWith(8))).isFalse();
    assertThat(reserved.admits(NODE, first)).isTrue();
    assertThat(reserved.withDataId(NODE, first).admits(NODE, first)).isTrue();
    assertThat(reserved.withDataId(NODE, first).admits(NODE, restoredWith(7))).isFalse();
  }
}
