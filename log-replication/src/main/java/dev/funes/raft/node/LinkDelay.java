package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.health.LedGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that this node's network link is congested. Heartbeats still pass such a link, so no
 * election starts, but the requests of clients time out.
 *
 * <p>A slow commit starts rounds of probes, which continue while the paths to all peers are slow.
 * Not thread-safe.
 */
final class LinkDelay {
  private final LinkProbe links;
  private final Map<RaftGroupId, Long> lastIndexes = new HashMap<>();
  private List<CompletableFuture<Boolean>> round = List.of();
  private boolean slow;

  LinkDelay(LinkProbe links) {
    this.links = links;
  }

  /**
   * Returns a lower bound for the fastest round trip. Called a few times a second. Does not block.
   *
   * @param groups the Raft groups that this node leads
   */
  long millis(List<LedGroup> groups, Set<NodeId> peers) {
    if (round.stream().allMatch(CompletableFuture::isDone)) {
      List<RaftGroupStatus> led = groups.stream().map(LedGroup::status).toList();
      slow = !round.isEmpty() && round.stream().allMatch(CompletableFuture::join);
      boolean slowCommit =
          led.stream()
              .anyMatch(
                  each -> each.committedIndex() < lastIndexes.getOrDefault(each.group(), -1L));
      lastIndexes.clear();
      led.forEach(each -> lastIndexes.put(each.group(), each.lastIndex()));
      round = slow || slowCommit ? peers.stream().map(links::isSlow).toList() : List.of();
    }
    return slow ? LinkProbe.ROUND_TRIP_MILLIS_MAX : 0;
  }
}
