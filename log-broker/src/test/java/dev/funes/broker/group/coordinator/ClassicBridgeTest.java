package dev.funes.broker.group.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.group.coordinator.ClassicResult.Code;
import dev.funes.broker.group.coordinator.HeartbeatResult.Accepted;
import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicMember;
import dev.funes.group.ClassicMember.Protocol;
import dev.funes.group.ClassicRecord;
import dev.funes.group.ClassicRecord.Phase;
import dev.funes.group.ConsumerProtocol;
import dev.funes.group.GroupRecord;
import dev.funes.group.OffsetTarget;
import dev.funes.group.OpaqueBytes;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.state.OffsetCause;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Classic members in a native group, with the orders of events that real clients rarely produce.
 */
class ClassicBridgeTest {
  private static final String GROUP = "g";
  private static final int LONG_MILLIS = 600_000;
  private static final int GENERATION = 7;
  private static final Set<Integer> ALL = Set.of(0, 1, 2, 3, 4, 5);
  private static final OpaqueBytes WITH_USER_DATA =
      OpaqueBytes.copyOf(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 9});

  private final FakeGroupStore store = new FakeGroupStore();
  private GroupCoordinator coordinator;

  @BeforeEach
  void start() {
    store.topic("t", ALL.size());

    store.appliesAtOnce = true;
    coordinator =
        new GroupCoordinator(
            store, InstantSource.system(), new Random(1), TopicVisibility.UNRESTRICTED);
  }

  @AfterEach
  void close() {
    coordinator.close();
  }

  @Test
  void noPartitionHasTwoConsumersInAnyOrderOfRequestsAndTheGroupReturnsToClassic() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    System.out.println("ClassicBridgeTest: -Dfunes.seed=" + seed);
    Random random = new Random(seed);
    for (int run = 0; run < 30; run++) {
      Client first = new Client("a", true, Set.of(0, 1, 2, 3));
      Client second = new Client("b", random.nextBoolean(), Set.of(4, 5));
      // The first member has not dropped partition 3 yet.
      running(
          random.nextBoolean() ? Phase.STABLE : Phase.PREPARING,
          "consumer",
          member("a", "p", first.owned).withAssignment(assignment(Set.of(0, 1, 2))),
          member("b", "p", Set.of()).withAssignment(assignment(second.owned)));
      List<Client> clients = new ArrayList<>(List.of(first, second));
      Accepted polling = poll(PollingHeartbeat.JOIN, Set.of());
      for (int step = 0; step < 60; step++) {
        switch (random.nextInt(12)) {
          case 0 -> store.leadership = run * 100 + step + 2;
          case 1 -> clients.add(new Client("c" + step, random.nextBoolean(), Set.of()));
          case 2, 3 -> polling = poll(polling.epoch(), Set.copyOf(polling.assignment()));
          default -> clients.get(random.nextInt(clients.size())).step(random.nextInt(8) == 0);
        }
        assertThat(
                Stream.concat(
                    consumed(clients), polling.assignment().stream().map(PartitionId::partition)))
            .doesNotHaveDuplicates();
      }
      clients.removeIf(client ->
          store.record(GROUP).members().stream().noneMatch(each -> each.id().equals(client.id)));
      send(new ClassicRequest.Leave("polling", ""));
      for (int step = 0; step < 5_000 && store.runningClassic(GROUP) == null; step++) {
        clients.get(random.nextInt(clients.size())).step(false);
        assertThat(consumed(clients)).doesNotHaveDuplicates();
      }
      ClassicRecord returned = store.runningClassic(GROUP);
      assertThat(returned.phase()).isEqualTo(Phase.PREPARING);
      assertThat(clients).allMatch(client -> client.generation == returned.generation());
    }
  }

  @Test
  void aMemberThatAwaitsItsAssignmentKeepsWhatItReportedAndMustRejoin() {
    running(Phase.COMPLETING, "consumer", member("a", "p", ALL));

    assertThat(poll(PollingHeartbeat.JOIN, Set.of()).assignment()).isEmpty();
    assertThat(send(new ClassicRequest.Sync("a", "", GENERATION, "p"))).isEqualTo(Code.MUST_REJOIN);
  }

  @Test
  void aGroupThatNeedsItsOwnAssignorStaysClassic() {
    ClassicMember plain = member("a", "p", Set.of());
    assertStays("not consumers", "connect", plain);
    assertStays("data of its own", "consumer", member("a", "stream", Set.of()));
    assertStays("data of its own", "consumer", plain.withAssignment(WITH_USER_DATA));
    assertStays(
        "data of its own", "consumer", plain.withAssignment(OpaqueBytes.copyOf(new byte[1])));
    assertStays(
        "two members",
        "consumer",
        plain.withAssignment(assignment(ALL)),
        member("b", "p", Set.of()).withAssignment(assignment(ALL)));
  }

  @Test
  void theUserDataOfLibrdkafkasStickyAssignorDoesNotPreventAMigration() {
    running(
        Phase.STABLE,
        "consumer",
        member("a", "cooperative-sticky", Set.of()).withAssignment(WITH_USER_DATA));

    assertThat(poll(PollingHeartbeat.JOIN, Set.of()).assignment()).hasSize(3);
  }

  @Test
  void rejectedRequestsChangeNothing() {
    running(Phase.STABLE, "consumer", member("a", "p", Set.of()).withAssignment(assignment(ALL)));
    poll(PollingHeartbeat.JOIN, Set.of());
    GroupRecord before = store.record(GROUP);

    assertThat(send(new ClassicRequest.Join(member("b", "other", Set.of()), false)))
        .isEqualTo(Code.INCOMPATIBLE);
    assertThat(send(new ClassicRequest.Join(member("expired", "p", ALL), true)))
        .isEqualTo(Code.UNKNOWN_MEMBER);
    assertThat(send(new ClassicRequest.Join(member("polling", "p", Set.of()), true)))
        .isEqualTo(Code.UNKNOWN_MEMBER);
    assertThat(send(new ClassicRequest.Heartbeat("a", "", GENERATION - 1)))
        .isEqualTo(Code.OTHER_GENERATION);
    assertThatThrownBy(() -> coordinator.pause(GROUP, true).join())
        .hasMessageContaining("classic protocol");
    var reset = new OffsetUpdate(OffsetCause.RESET, 0, List.of(new OffsetTarget(1, 0, 0L)));
    assertThatThrownBy(() -> coordinator.updateOffsets(GROUP, reset).join())
        .hasMessageContaining("classic protocol");
    assertThat(store.record(GROUP)).isEqualTo(before);
  }

  private enum Next {
    HEARTBEAT,
    JOIN,
    SYNC
  }

  /** A classic consumer that sends one request in each step. It is new if it owns nothing. */
  private final class Client {
    final String id;
    final boolean cooperative;
    Set<Integer> owned;
    int generation = GENERATION;
    Next next;

    Client(String id, boolean cooperative, Set<Integer> owned) {
      this.id = id;
      this.cooperative = cooperative;
      this.owned = owned;
      this.next = owned.isEmpty() ? Next.JOIN : Next.HEARTBEAT;
    }

    void step(boolean losesResponse) {
      if (next == Next.JOIN && !cooperative) {
        owned = Set.of();
      }
      ClassicResult result =
          send(
              switch (next) {
                case HEARTBEAT -> new ClassicRequest.Heartbeat(id, "", generation);
                case JOIN -> new ClassicRequest.Join(member(id, "p", owned), true);
                case SYNC -> new ClassicRequest.Sync(id, "", generation, "p");
              });
      switch (losesResponse ? Code.MUST_REJOIN : result) {
        case ClassicResult.Admitted admitted -> {
          generation = admitted.generation();
          next = Next.SYNC;
        }
        case ClassicResult.Assigned assigned -> {
          Set<Integer> before = owned;
          owned =
              ConsumerProtocol.partitions("consumer", assigned.assignment()).stream()
                  .map(ConsumerProtocol.Partition::partition)
                  .collect(Collectors.toSet());
          next = owned.containsAll(before) ? Next.HEARTBEAT : Next.JOIN;
        }
        case Code code -> {
          assertThat(code).isIn(Code.OK, Code.MUST_REJOIN);
          next = code == Code.OK ? Next.HEARTBEAT : Next.JOIN;
        }
      }
    }
  }

  private static Stream<Integer> consumed(List<Client> clients) {
    return clients.stream().flatMap(client -> client.owned.stream());
  }

  private void assertStays(String reason, String type, ClassicMember... members) {
    running(Phase.STABLE, type, members);
    assertThatThrownBy(() -> poll(PollingHeartbeat.JOIN, Set.of())).hasMessageContaining(reason);
    assertThat(store.runningClassic(GROUP).members()).containsExactly(members);
  }

  private void running(Phase phase, String type, ClassicMember... members) {
    String protocol = members[0].protocols().getFirst().name();
    store
        .migrate(
            GROUP,
            new ClassicRecord(1, GENERATION, phase, type, protocol, "a", 0, List.of(members)))
        .join();
  }

  private Accepted poll(long epoch, Set<PartitionId> owned) {
    var settings =
        new PollingHeartbeat.Settings(
            "", "", LONG_MILLIS, 0, LONG_MILLIS, null, new TreeSet<>(List.of("t")), null, null);
    return (Accepted)
        settled(
            coordinator.heartbeat(
                GROUP, new PollingHeartbeat("polling", "", epoch, settings, owned)));
  }

  private ClassicResult send(ClassicRequest request) {
    return settled(coordinator.classic(GROUP, request));
  }

  /** Also waits for the writes that the request causes after its response. */
  private <T> T settled(CompletableFuture<T> response) {
    T result = response.join();
    for (int i = 0; i < 4; i++) {
      CompletableFuture.runAsync(() -> {}, coordinator::afterPending).join();
    }
    return result;
  }

  private static ClassicMember member(String id, String protocol, Set<Integer> owned) {
    byte[] topics = {0, 0, 0, 1, 0, 1, 't'};
    ByteBuffer subscription =
        ByteBuffer.allocate(64)
            .putShort((short) 1)
            .put(topics)
            .putInt(-1)
            .put(topics)
            .putInt(owned.size());
    owned.forEach(subscription::putInt);
    return new ClassicMember(
        id,
        "",
        "",
        "",
        LONG_MILLIS,
        LONG_MILLIS,
        0,
        List.of(new Protocol(protocol, OpaqueBytes.copyOf(subscription.array()))),
        OpaqueBytes.EMPTY);
  }

  private static OpaqueBytes assignment(Set<Integer> partitions) {
    return ConsumerProtocol.encodeAssignment(
        partitions.stream().map(each -> new ConsumerProtocol.Partition("t", each)).toList());
  }
}
