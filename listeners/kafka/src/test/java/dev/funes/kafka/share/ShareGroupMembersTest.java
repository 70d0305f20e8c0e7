package dev.funes.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.kafka.share.ShareGroupMembers.Member;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.GroupMaxSizeReachedException;
import org.junit.jupiter.api.Test;

final class ShareGroupMembersTest {
  private final ShareGroupMembers members = new ShareGroupMembers();

  @Test
  void theLargestGroupAndTheWeightAreMeasured() {
    var registry = new SimpleMeterRegistry();
    members.registerCapacity(registry);

    members.put("g", member("a", 0));
    members.put("g", member("b", 0));
    members.put("h", member("c", 0));

    assertThat(registry.get("capacity.used").tag("limit", "share-group-members").gauge().value())
        .isEqualTo(2);
    assertThat(registry.get("capacity.used").tag("limit", "share-subscriptions").gauge().value())
        .isEqualTo(6);
  }

  @Test
  void aSilentMemberExpires() {
    members.put("g", member("silent", 0));
    members.put("g", member("alive", 1));

    members.expire(1);

    assertThat(members.of("g")).map(Member::id).containsExactly("alive");
  }

  @Test
  void aFullGroupStillAcceptsHeartbeatsOfItsMembers() {
    IntStream.range(0, ShareGroupMembers.PER_GROUP_MAX)
        .forEach(i -> members.put("g", member("m" + i, 0)));

    members.put("g", member("m0", 1));

    assertThatThrownBy(() -> members.put("g", member("new", 1)))
        .isInstanceOf(GroupMaxSizeReachedException.class);
  }

  @Test
  void aSmallGroupJoinsWhenALargeOneHasFilledTheNode() {
    List<String> topics = IntStream.range(0, 999).mapToObj(i -> "t" + i).toList();
    for (int i = 0; i < 200; i++) {
      members.put("greedy", new Member("m" + i, 1, null, "client", "host", topics, Map.of(), 0));
    }
    assertThatThrownBy(() -> members.put("greedy", member("new", 0)))
        .hasMessageContaining("a node coordinates");

    members.put("modest", member("new", 0));
    members.put("greedy", members.find("greedy", "m0"));
    assertThat(members.of("modest")).hasSize(1);
  }

  private static Member member(String id, long deadlineMillis) {
    return new Member(id, 1, null, "client", "host", List.of("t"), Map.of(), deadlineMillis);
  }
}
