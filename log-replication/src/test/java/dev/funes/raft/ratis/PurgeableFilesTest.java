package dev.funes.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.memory.MemoryRaftLog;
import org.junit.jupiter.api.Test;

class PurgeableFilesTest {

  /** An in-memory log has no files to purge. */
  private final RaftLog log =
      new MemoryRaftLog(
          RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RaftGroupId.randomId()),
          () -> 0,
          new RaftProperties());

  private final PurgeableFiles files = new PurgeableFiles(() -> "n1", this::lookUp);
  private int lookups;

  private RaftLog lookUp() {
    lookups++;
    if (lookups == 1) {
      files.setBound(20);
    }
    return log;
  }

  @Test
  void repeatsTheLookupOnlyIfTheBoundChanged() {
    files.setBound(10);

    for (int i = 0; i < 4; i++) {
      assertThat(files.count()).isZero();
    }

    assertThat(lookups).isEqualTo(2);
  }
}
