package dev.funes.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.identity.IdentityRules.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts three nodes with every combination of disks, in every order. */
class IdentityRulesTest {
  private static final Set<NodeId> ALL = Set.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final List<List<Integer>> ORDERS =
      List.of(
          List.of(1, 2, 3),
          List.of(1, 3, 2),
          List.of(2, 1, 3),
          List.of(2, 3, 1),
          List.of(3, 1, 2),
          List.of(3, 2, 1));
  private static final long NOW = 1_000;

  enum Disk {
    CURRENT,
    EMPTY,
    OLDER,
    FOREIGN,
    RESTORED
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void onlyOneHistoryRuns(boolean needsAll, boolean hasUuids) {
    for (int combination = 0; combination < 125; combination++) {
      Disk[] kinds = Disk.values();
      List<Disk> disks =
          List.of(kinds[combination % 5], kinds[combination / 5 % 5], kinds[combination / 25]);
      for (List<Integer> order : ORDERS) {
        for (int unaware = 1; unaware <= 3; unaware++) {
          Cluster cluster = new Cluster(disks, needsAll, hasUuids);
          cluster.startTogether(order.subList(0, unaware));
          order.subList(unaware, 3).forEach(node -> cluster.startTogether(List.of(node)));
          cluster.check(disks + " in the order " + order + ", the first " + unaware + " at once");
        }
      }
    }
  }

  private static final class Cluster {
    final List<Disk> disks;
    final boolean needsAll;
    final boolean hasUuids;
    final Map<Integer, PeerIdentity> waiting = new TreeMap<>();
    final Map<Integer, PeerIdentity> running = new TreeMap<>();
    final Map<Integer, String> stopped = new TreeMap<>();
    final Set<Disk> hadQuorum = new HashSet<>();

    Cluster(List<Disk> disks, boolean needsAll, boolean hasUuids) {
      this.disks = disks;
      this.needsAll = needsAll;
      this.hasUuids = hasUuids;
    }

    /** None of the nodes gets a response from another of them in its first check. */
    void startTogether(List<Integer> nodes) {
      List<PeerIdentity> responses = responses(0);
      nodes.forEach(node -> start(node, identity(disks.get(node - 1), node, hasUuids), responses));
      for (Object before = null; !state().equals(before); ) {
        before = state();
        elect();
        new TreeMap<>(running)
            .forEach((node, self) -> {
              if (decide(self, Phase.RUNNING, responses(node)) instanceof Verdict.Stop stop) {
                running.remove(node);
                stopped.put(node, stop.reason());
              }
            });
        new TreeMap<>(waiting).forEach((node, self) -> start(node, self, responses(node)));
      }
    }

    Object state() {
      return List.of(Set.copyOf(running.keySet()), Set.copyOf(waiting.keySet()));
    }

    void start(int node, PeerIdentity self, List<PeerIdentity> responses) {
      waiting.remove(node);
      switch (decide(
          self.whileDown(),
          needsAll && !self.isMember() ? Phase.FOUNDING_WITH_ALL : Phase.STARTING,
          responses)) {
        case Verdict.Run _ -> running.put(node, self.startedAt(NOW));
        case Verdict.Wait _ -> waiting.put(node, self);
        case Verdict.Stop stop -> stopped.put(node, stop.reason());
      }
    }

    /** Two nodes that accept each other's headers are a quorum, and register. */
    void elect() {
      for (int node : List.copyOf(running.keySet())) {
        for (int other : List.copyOf(running.keySet())) {
          PeerIdentity self = running.get(node);
          PeerIdentity peer = running.get(other).sentTo(self.id());
          Disk disk = disks.get(node - 1);
          if (node != other && self.agreesWith(peer)) {
            assertThat(disks.get(other - 1)).as("the disk of an admitted peer").isEqualTo(disk);
            hadQuorum.add(disk);
            running.put(
                node,
                self.having(peer)
                    .having(
                        ClusterMembers.NONE
                            .withDataId(self.id(), self.own().dataId())
                            .withUuid(hasUuids ? disk.name() : "")));
          }
        }
      }
    }

    List<PeerIdentity> responses(int caller) {
      return Stream.concat(
              running.values().stream(), waiting.values().stream().map(PeerIdentity::whileDown))
          .filter(each -> each.id().value() != caller)
          .toList();
    }

    void check(String description) {
      for (Disk disk : Disk.values()) {
        List<Integer> nodes =
            Stream.of(1, 2, 3).filter(node -> disks.get(node - 1) == disk).toList();
        boolean isIntact = disk == Disk.CURRENT || disk == Disk.FOREIGN;
        if (nodes.size() == 3 || (nodes.size() == 2 && isIntact) || hadQuorum.contains(disk)) {
          assertThat(running.keySet())
              .as("%s: %s", description, stopped)
              .containsExactlyElementsOf(nodes);
          assertThat(waiting).as(description).isEmpty();
        }
        if (needsAll && nodes.size() < 3 && (disk == Disk.EMPTY || disk == Disk.RESTORED)) {
          assertThat(hadQuorum).as(description).doesNotContain(disk);
        }
        if (isIntact && hadQuorum.isEmpty()) {
          assertThat(nodes).as(description).noneMatch(stopped::containsKey);
        }
      }
    }
  }

  @Test
  void aForeignNodeNamesBothClustersAndTheNextStep() {
    assertThat(
            decide(
                    identity(Disk.FOREIGN, 1, true),
                    Phase.STARTING,
                    List.of(identity(Disk.CURRENT, 2, true), identity(Disk.CURRENT, 3, true)))
                .toString())
        .contains("cluster shop (other)", "cluster shop (ours)", "replace-node 1", "funes recover");
  }

  @Test
  void theDiskOfASingleNodeIsNoMajorityAmongThree() {
    var rules = new IdentityRules(identity(Disk.FOREIGN, 1, true), Set.of(new NodeId(1)), ALL);
    assertThat(rules.decide(List.of(identity(Disk.CURRENT, 2, true)), Phase.STARTING))
        .isInstanceOf(Verdict.Wait.class);
    assertThat(
            rules.decide(
                List.of(identity(Disk.CURRENT, 2, true), identity(Disk.CURRENT, 3, true)),
                Phase.STARTING))
        .isInstanceOf(Verdict.Stop.class);
  }

  @Test
  void aRecoveredNodeStopsAnOldNodeButNotARunningOldMajority() {
    PeerIdentity recovered =
        PeerIdentity.ofEmpty("shop", endpoint(1), "seed")
            .having(ClusterMembers.NONE.withDataId(new NodeId(1), "seed"))
            .inRecovery("new", "ours");
    PeerIdentity second = identity(Disk.CURRENT, 2, true);
    PeerIdentity third = identity(Disk.CURRENT, 3, true);

    assertThat(decide(recovered, Phase.STARTING, List.of(second))).isEqualTo(new Verdict.Run());
    assertThat(decide(second, Phase.RUNNING, List.of(recovered)).toString())
        .contains("has replaced");
    assertThat(decide(second, Phase.RUNNING, List.of(recovered, third)))
        .isEqualTo(new Verdict.Run());
    assertThat(decide(recovered, Phase.STARTING, List.of(second, third)))
        .isInstanceOf(Verdict.Stop.class);
    assertThat(recovered.agreesWith(identity(Disk.EMPTY, 2, true))).isFalse();
  }

  @Test
  void restartsAndAJumpingClockDoNotLookLikeAnOlderCopy() {
    Random random = new Random(1);
    PeerIdentity node = identity(Disk.CURRENT, 1, true);
    PeerIdentity peer = identity(Disk.CURRENT, 2, true);
    for (int step = 0; step < 1_000; step++) {
      long clock = 10L * step + random.nextInt(500);
      switch (random.nextInt(3)) {
        case 0 -> node = node.startedAt(clock);
        case 1 -> node = node.runningAt(clock);
        default -> peer = peer.having(node);
      }
      assertThat(peer.agreesWith(node.whileDown())).isTrue();
    }
  }

  private static Verdict decide(PeerIdentity self, Phase phase, List<PeerIdentity> responses) {
    return new IdentityRules(self, ALL, ALL).decide(responses, phase);
  }

  static PeerIdentity identity(Disk disk, int node, boolean hasUuids) {
    int origin = (disk == Disk.OLDER ? Disk.CURRENT : disk).name().hashCode();
    PeerIdentity empty =
        PeerIdentity.ofEmpty("shop", endpoint(node), new UUID(origin, node).toString());
    Map<NodeId, PeerIdentity.Directory> directories = new HashMap<>();
    ClusterMembers reserved = ClusterMembers.NONE;
    for (NodeId id : ALL) {
      directories.put(
          id,
          new PeerIdentity.Directory(
              new UUID(origin, id.value()).toString(), disk == Disk.OLDER ? 100 : 200));
      reserved = reserved.withDataId(id, ClusterMembers.reservation(origin));
    }
    String uuid = disk == Disk.FOREIGN ? "other" : "ours";
    return switch (disk) {
      case EMPTY -> empty;
      case RESTORED -> empty.having(reserved);
      case CURRENT, OLDER, FOREIGN ->
          new PeerIdentity(
              "shop",
              hasUuids ? uuid : "",
              "",
              endpoint(node),
              PeerIdentity.Stage.MEMBER,
              directories,
              List.of());
    };
  }

  private static NodeEndpoint endpoint(int node) {
    return new NodeEndpoint(new NodeId(node), "host-" + node, 7070, 7071);
  }
}
