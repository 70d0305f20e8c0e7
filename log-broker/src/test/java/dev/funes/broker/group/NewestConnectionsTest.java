package dev.funes.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;

class NewestConnectionsTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);
  private static final UUID THIRD = new UUID(0, 3);

  private final NewestConnections connections = new NewestConnections(2, 0);

  @Test
  void aConnectionIsReplacedOnlyByANewerOneOfTheSameClient() {
    connections.put(FIRST, 20);

    assertThat(connections.isReplaced(FIRST, 19)).isTrue();
    assertThat(connections.isReplaced(FIRST, 20)).isFalse();
    assertThat(connections.isReplaced(SECOND, 19)).isFalse();
    assertThat(connections.mayHaveForgotten(19)).isFalse();
  }

  @Test
  void evictingTheClientThatCommittedLongestAgoPutsOlderConnectionsInDoubt() {
    connections.put(FIRST, 10);
    connections.put(SECOND, 20);
    connections.put(FIRST, 10);
    connections.put(THIRD, 30);

    assertThat(connections.isReplaced(FIRST, 9)).isTrue();
    assertThat(connections.isReplaced(SECOND, 19)).isFalse();
    assertThat(connections.mayHaveForgotten(19)).isTrue();

    connections.put(SECOND, 20); // Evicts a connection that is older than the first evicted one.

    assertThat(connections.mayHaveForgotten(19)).isTrue();
    assertThat(connections.mayHaveForgotten(20)).isFalse();
  }
}
