package dev.funes.kafka.consumer;

import static dev.funes.kafka.consumer.GroupFixture.records;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.GroupMember;
import dev.funes.kafka.TestBroker;
import dev.funes.kafka.consumer.GroupFixture.Member;
import dev.funes.server.testing.FunesCluster;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.common.GroupType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
final class CoordinatorFailoverTest {
  @RegisterExtension
  static final TestBroker BROKER = new TestBroker(FunesCluster.ofNodes(3).withListener("kafka"));

  @Test
  void membersOfBothProtocolsKeepTheirPartitionsWhenTheCoordinatorIsKilled() {
    try (GroupFixture group = new GroupFixture(BROKER, "failover")) {
      Member first = group.join(GroupFixture.classic(CooperativeStickyAssignor.class));
      group.pollUntilStable(GroupType.CLASSIC);
      Member second = group.join();
      group.pollUntil(() -> first.owned.size() == 2 && second.owned.size() == 2);
      group.produce(1);
      group.pollUntil(() -> first.read.size() >= 2 && second.read.size() >= 2);
      first.revoked.clear();
      second.revoked.clear();

      BROKER
          .cluster()
          .kill(requireNonNull(group.admin().describeGroup(group.name).coordinator()).nodeId());
      group.produce(1);
      group.pollUntil(() -> first.read.size() >= 4 && second.read.size() >= 4);
      first.consumer.commitSync();
      second.consumer.commitSync();
      assertThat(group.committed()).containsExactly(2L, 2L, 2L, 2L);
      group.pollUntil(() ->
          group.admin().describeGroup(group.name).members().stream()
              .allMatch(GroupMember::connected));
      assertThat(Stream.of(first.revoked, first.lost, second.revoked, second.lost))
          .allMatch(each -> each.isEmpty());

      Member third = group.join();
      group.pollUntil(() -> !third.owned.isEmpty());
      group.produce(1);
      group.pollUntil(() -> first.read.size() + second.read.size() + third.read.size() >= 12);
      assertThat(Stream.of(first, second, third).flatMap(member -> member.read.stream()))
          .containsExactlyInAnyOrderElementsOf(records(0, 3));

      second.close();
      third.close();
      group.pollUntilStable(GroupType.CLASSIC);
      group.produce(1);
      group.pollUntil(() -> first.read.containsAll(records(3, 4)));
      assertThat(Stream.of(first, second, third).flatMap(member -> member.read.stream()))
          .containsExactlyInAnyOrderElementsOf(records(0, 4));
      assertThat(first.lost).isEmpty();
    }
  }
}
