package dev.funes.kafka.classic;

import static dev.funes.kafka.classic.PollingMember.pollUntil;
import static dev.funes.kafka.classic.PollingMember.pollUntilEachHas;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.GroupDescription;
import dev.funes.client.GroupPartition;
import dev.funes.client.GroupState;
import dev.funes.client.TopicSettings;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
final class ClassicFailoverTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withListener("kafka");

  private static final String TOPIC = "orders";
  private static final String GROUP = "shipping";

  @Test
  void dynamicAndStaticMembersOutliveTheirCoordinatorWithoutARebalance() {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      admin.createTopic(TOPIC, 2, TopicSettings.DEFAULTS);
      try (PollingMember fixed = member(Map.of("group.instance.id", "a"))) {
        try (PollingMember dynamic = member(Map.of())) {
          pollUntilEachHas(1, fixed, dynamic);
          GroupDescription before = admin.describeGroup(GROUP);
          List<PollingMember> members = List.of(fixed, dynamic);
          members.forEach(member -> member.revoked.clear());

          int coordinator = requireNonNull(before.coordinator()).nodeId();
          CLUSTER.kill(coordinator);
          fixed.commit(0, 5);
          dynamic.commit(1, 6);

          GroupDescription after = admin.describeGroup(GROUP);
          assertThat(after.coordinator()).isNotEqualTo(before.coordinator());
          assertThat(after.state()).isEqualTo(GroupState.STABLE);
          assertThat(after.generation()).isEqualTo(before.generation());
          assertThat(after.members()).isEqualTo(before.members());
          assertThat(after.partitions())
              .extracting(GroupPartition::storedOffset)
              .containsExactly(5L, 6L);

          // Every node now has to load the record from its disk.
          List.of(1, 2, 3).stream().filter(id -> id != coordinator).forEach(CLUSTER::stop);
          List.of(1, 2, 3).forEach(CLUSTER::restart);
          fixed.commit(0, 0);
          dynamic.commit(1, 0);
          assertThat(admin.describeGroup(GROUP).generation()).isEqualTo(before.generation());
          members.forEach(PollingMember::poll);
          assertThat(members).allMatch(member -> member.revoked.isEmpty() && member.lost.isEmpty());
        }
        // The new coordinator runs the next rebalance, in which the member keeps its id.
        String id = fixed.id();
        pollUntil(() -> assertThat(fixed.consumer.assignment()).hasSize(2), fixed);
        assertThat(fixed.id()).isEqualTo(id);
        assertThat(fixed.lost).isEmpty();
      }
    }
  }

  private static PollingMember member(Map<String, String> settings) {
    return new PollingMember(CLUSTER.addresses("kafka"), GROUP, TOPIC, settings);
  }
}
