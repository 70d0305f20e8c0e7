package dev.funes.kafka.consumer;

import static dev.funes.kafka.consumer.GroupFixture.records;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.GroupMember;
import dev.funes.client.Subscription;
import dev.funes.kafka.TestBroker;
import dev.funes.kafka.consumer.GroupFixture.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Membership of Java consumers with {@code group.protocol=consumer}. */
@Tag("portable")
@Tag("cluster")
final class ConsumerProtocolTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  @Test
  void membersHandOverPartitionsWithoutRepeatingRecords() {
    try (GroupFixture group = new GroupFixture(BROKER, "handover")) {
      group.produce(2);
      Member first = group.join();
      group.pollUntil(() -> first.read.size() >= 8);

      Member second = group.join();
      group.pollUntil(() -> second.owned.size() == 2);
      assertThat(first.revoked).containsExactlyInAnyOrderElementsOf(second.owned);
      group.produce(1);
      group.pollUntil(() -> first.read.size() >= 10 && second.read.size() >= 2);

      first.close();
      group.produce(1);
      group.pollUntil(() -> second.read.size() >= 6);
      assertThat(Stream.concat(first.read.stream(), second.read.stream()))
          .containsExactlyInAnyOrderElementsOf(records(0, 4));
      assertThat(second.revoked).isEmpty();
      second.close();
      assertThat(group.committed()).containsExactly(4L, 4L, 4L, 4L);
      assertThat(group.admin().describeGroup(group.name).members()).isEmpty();
    }
  }

  @Test
  void kafkaAndNativeMembersShareAGroup() throws Exception {
    ClientConfig config = ClientConfig.builder().servers(BROKER.cluster().addresses()).build();
    try (GroupFixture group = new GroupFixture(BROKER, "mixed");
        Admin admin = Admin.create(Map.of("bootstrap.servers", BROKER.address()));
        Consumer funes = Consumer.open(config, group.name)) {
      group.produce(1);
      Member kafka = group.join(Map.of("group.remote.assignor", "range", "client.id", "java"));
      group.pollUntil(() -> kafka.read.size() >= 4);
      List<String> read = new ArrayList<>();
      Runnable poll =
          () ->
              funes
                  .poll(Duration.ofMillis(20))
                  .forEach(each -> read.add(each.partition() + "@" + each.offset()));
      funes.subscribe(Subscription.to(group.name));
      group.pollUntil(() -> {
        poll.run();
        return funes.assignment().size() == 2;
      });
      group.produce(1);
      group.pollUntil(() -> {
        poll.run();
        return read.size() >= 2 && kafka.read.size() >= 6;
      });
      read.addAll(kafka.read);
      assertThat(read).containsExactlyInAnyOrderElementsOf(records(0, 2));

      assertThat(group.admin().describeGroup(group.name).members())
          .hasSize(2)
          .allMatch(GroupMember::connected);
      ConsumerGroupDescription described =
          admin.describeConsumerGroups(List.of(group.name)).all().get().values().iterator().next();
      assertThat(described.type()).isEqualTo(GroupType.CONSUMER);
      assertThat(described.groupState()).isEqualTo(GroupState.STABLE);
      assertThat(described.partitionAssignor()).isEqualTo("range");
      assertThat(described.members())
          .hasSize(2)
          .allSatisfy(member -> assertThat(member.targetAssignment()).contains(member.assignment()))
          .filteredOn(member -> member.clientId().equals("java"))
          .singleElement()
          .satisfies(
              member -> assertThat(member.assignment().topicPartitions()).isEqualTo(kafka.owned));
      assertThat(admin.listGroups().all().get())
          .filteredOn(listed -> listed.groupId().equals(group.name))
          .flatMap(listed -> listed.type().stream().toList())
          .containsExactly(GroupType.CONSUMER);
    }
  }

  @Test
  void aStoppedClassicGroupContinuesWithThisProtocol() {
    try (GroupFixture group = new GroupFixture(BROKER, "migration")) {
      group.produce(1);
      Member classic = group.join(Map.of("group.protocol", "classic"));
      group.pollUntil(() -> classic.read.size() >= 4);
      classic.close();

      group.produce(1);
      Member member = group.join();
      group.pollUntil(() -> member.read.size() >= 4);
      assertThat(member.read).containsExactlyInAnyOrderElementsOf(records(1, 2));
    }
  }

  @Test
  void aStaticMemberRestartsWithoutARebalance() {
    try (GroupFixture group = new GroupFixture(BROKER, "static")) {
      Map<String, Object> instance = Map.of("group.instance.id", "one");
      Member before = group.join(instance);
      Member other = group.join();
      group.pollUntil(() -> before.owned.size() == 2 && other.owned.size() == 2);
      Set<TopicPartition> partitions = Set.copyOf(before.owned);
      other.revoked.clear();

      Member duplicate = group.join(instance);
      assertThatThrownBy(() -> group.pollUntil(() -> false))
          .isInstanceOf(UnreleasedInstanceIdException.class);
      duplicate.close();

      before.close();
      assertThat(group.admin().describeGroup(group.name).members())
          .extracting(GroupMember::connected)
          .containsExactlyInAnyOrder(true, false);
      Member after = group.join(instance);
      group.pollUntil(() -> !after.owned.isEmpty());
      assertThat(after.owned).isEqualTo(partitions);
      assertThat(other.owned).hasSize(2);
      assertThat(other.revoked).isEmpty();
    }
  }

  @Test
  void theAssignmentFollowsPatternsTopicsAndSubscriptions() {
    try (GroupFixture group = new GroupFixture(BROKER, "regex-1")) {
      BROKER.topic("regex-other", 1, Map.of());
      Member member = group.consumer(Map.of());
      member.consumer.subscribe(new SubscriptionPattern("regex-\\d"), member);
      group.pollUntil(() -> member.owned.size() == 4);

      TestBroker.onlyFunes("Kafka matches patterns again only after minutes");
      BROKER.topic("regex-2", 2, Map.of());
      group.pollUntil(() -> member.owned.size() == 6);
      BROKER.deleteTopic("regex-2");
      group.pollUntil(() -> member.owned.size() == 4);

      member.consumer.subscribe(new SubscriptionPattern(".*x-other"), member);
      group.pollUntil(() -> member.owned.equals(Set.of(new TopicPartition("regex-other", 0))));
      assertThat(member.lost).isEmpty();
    }
  }
}
