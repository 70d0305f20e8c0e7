package dev.funes.identity;

import dev.funes.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which side exits when nodes have different histories. The connections keep the sides
 * apart whatever it decides. A node that disagrees with a majority stops no other node.
 *
 * @param members the nodes of this node's cluster
 * @param configured the nodes in its configuration file
 */
public record IdentityRules(PeerIdentity self, Set<NodeId> members, Set<NodeId> configured) {
  /** What the node is about to do. */
  public enum Phase {
    /** Found a cluster, for which every configured node must respond. */
    FOUNDING_WITH_ALL,
    STARTING,
    RUNNING
  }

  /**
   * Decides whether this node may run, given the peers that have responded.
   *
   * <ul>
   *   <li>The <i>allies</i> are this node and the peers that agree with it. They are <i>a
   *       majority</i> if they are at least two, and more than half of the members. Otherwise the
   *       disk of a single-node cluster would be a majority wherever it is mounted.
   *   <li>An <i>opponent</i> disagrees with this node, and is not outvoted by the allies. An
   *       outvoted peer is ignored, so one wrong disk cannot stop a healthy cluster.
   *   <li>A <i>rival</i> is an opponent that has registered, and so has a history to lose.
   * </ul>
   *
   * <p>The first row that applies decides. Rows 2 and 3 are tested together for each opponent.
   *
   * <pre>
   *    Condition                                  Verdict  Reason
   * 1  An opponent's cluster was recovered from   Stop     The operator has replaced this
   *    this one, and this node is not running              cluster
   *    with a majority
   * 2  An opponent saw this directory in use      Stop     This is an older copy, which has
   *    during one of its downtimes                         forgotten votes and entries
   * 3  This node yields to an opponent            Stop     It has no history to lose, or its
   *                                                        own cluster rejects its directory
   * 4  Rivals that agree with each other are      Stop     The other history has a majority
   *    a) most configured nodes, and know this
   *       node with another directory, or
   *    b) most members, and the allies are no
   *       majority
   * 5  This node is running                       Run      Nothing shows that it is wrong
   * 6  There is a rival, the allies are no        Wait     Only further nodes can tell which
   *    majority, and this cluster was not                  side is right
   *    recovered from the rival's
   * 7  The founding needs all configured nodes,   Wait     That node may have the data of an
   *    and one of them is not an ally                      existing cluster
   * 8  Otherwise                                  Run
   * </pre>
   *
   * <p>A stop is {@linkplain Verdict.Stop#isFinal final} in row 2, in row 3 if this node is running
   * and has the opponent's UUID, and in row 4 if the rival runs on an older copy of its directory.
   */
  public Verdict decide(List<PeerIdentity> responses, Phase phase) {
    List<PeerIdentity> allies =
        Stream.concat(Stream.of(self), responses.stream().filter(self::agreesWith)).toList();
    List<PeerIdentity> opponents =
        responses.stream()
            .filter(peer -> !self.agreesWith(peer) && !isOutvoted(peer, allies))
            .toList();
    boolean hasMajority = ids(allies).size() > 1 && isMajority(allies, members);

    for (PeerIdentity peer : opponents) {
      if (peer.succeeds(self) && !(hasMajority && phase == Phase.RUNNING)) {
        return new Verdict.Stop(IdentityMessages.superseded(self, peer), false);
      }
    }
    for (PeerIdentity peer : opponents) {
      if (peer.knowsLaterStateOf(self)) {
        return new Verdict.Stop(IdentityMessages.olderCopy(self, peer), true);
      }
      if (yieldsTo(peer)) {
        return new Verdict.Stop(
            IdentityMessages.otherData(self, peer), self.hasUuidOf(peer) && phase == Phase.RUNNING);
      }
    }
    List<PeerIdentity> rivals = opponents.stream().filter(PeerIdentity::isMember).toList();
    for (PeerIdentity peer : rivals) {
      List<PeerIdentity> side = rivals.stream().filter(peer::agreesWith).toList();
      if ((isMajority(side, configured) && peer.knowsOtherDataOf(self))
          || (!hasMajority && isMajority(side, members))) {
        boolean isRolledBack = self.knowsLaterStateOf(peer);
        return new Verdict.Stop(
            isRolledBack
                ? IdentityMessages.rolledBack(self, ids(side))
                : IdentityMessages.foreign(self, peer, ids(side)),
            isRolledBack);
      }
    }
    if (phase == Phase.RUNNING) {
      return new Verdict.Run();
    }
    for (PeerIdentity peer : rivals) {
      if (!hasMajority && !self.succeeds(peer)) {
        return new Verdict.Wait(
            IdentityMessages.difference(self, peer)
                + "; the other nodes must decide, so start them");
      }
    }
    Set<NodeId> missing = new TreeSet<>(configured);
    missing.removeAll(ids(allies));
    return phase == Phase.FOUNDING_WITH_ALL && !missing.isEmpty()
        ? new Verdict.Wait(IdentityMessages.unconfirmed(self, missing, opponents))
        : new Verdict.Run();
  }

  /**
   * One peer is enough to stop a node that has no history to lose, or that its own cluster rejects.
   */
  private boolean yieldsTo(PeerIdentity peer) {
    return self.isMember()
        ? self.hasUuidOf(peer) && peer.isMember() && peer.knowsOtherDataOf(self)
        : !self.succeeds(peer) && (peer.isMember() || peer.knowsOtherDataOf(self));
  }

  private boolean isOutvoted(PeerIdentity peer, List<PeerIdentity> allies) {
    List<PeerIdentity> against =
        allies.stream().filter(each -> each.isMember() && !each.agreesWith(peer)).toList();
    return isMajority(against, members) && isMajority(against, configured);
  }

  private static boolean isMajority(List<PeerIdentity> side, Set<NodeId> all) {
    return 2 * ids(side).stream().filter(all::contains).count() > all.size();
  }

  private static Set<NodeId> ids(List<PeerIdentity> side) {
    return side.stream().map(PeerIdentity::id).collect(Collectors.toCollection(TreeSet::new));
  }
}
