package dev.funes.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.proto.v1.AclFilter;
import dev.funes.raft.RaftSettings;
import dev.funes.replication.security.SecurityCodec;
import dev.funes.replication.security.SecurityMetadataCommand;
import dev.funes.security.AclSelector;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class AclMessagesTest {
  /** The longest accepted text. A euro sign has three bytes. */
  private static final String LONGEST = "€".repeat(GroupName.BYTES_MAX / 3) + "a";

  @Test
  void theTextOfAFilterIsLimitedInBytes() {
    AclFilter principal = AclFilter.newBuilder().setPrincipal(LONGEST + "a").build();
    AclFilter name = AclFilter.newBuilder().setResourceName(LONGEST + "a").build();

    assertThatThrownBy(() -> AclMessages.toSelector(principal))
        .isInstanceOf(BrokerException.class)
        .hasMessageContaining("principal must have at most 1024 bytes, has 1025");
    assertThatThrownBy(() -> AclMessages.toSelector(name))
        .isInstanceOf(BrokerException.class)
        .hasMessageContaining("resource_name must have at most 1024 bytes, has 1025");
  }

  @Test
  void theLargestRemovalFitsARaftEntry() {
    AclSelector largest =
        AclMessages.toSelector(
            AclFilter.newBuilder()
                .setPrincipal(LONGEST)
                .setResourceName(LONGEST)
                .setHost("ffff:".repeat(7) + "ffff")
                .build());
    SecurityMetadataCommand removal =
        new SecurityMetadataCommand.RemoveAcls(
            Collections.nCopies(SecurityOperations.ACLS_PER_REQUEST_MAX, largest));

    assertThat(SecurityCodec.encode(removal).remaining())
        .isLessThan(RaftSettings.COMMAND_BYTES_MAX);
  }
}
