package dev.funes.client;

import java.util.List;

/**
 * The result of {@link Admin#startScrub}.
 *
 * @param nodes the ids of the nodes that started a scrub
 * @param unreachable the ids of the nodes that did not respond
 */
public record ScrubStart(List<Integer> nodes, List<Integer> unreachable) {
  /** Copies the lists. */
  public ScrubStart {
    nodes = List.copyOf(nodes);
    unreachable = List.copyOf(unreachable);
  }
}
