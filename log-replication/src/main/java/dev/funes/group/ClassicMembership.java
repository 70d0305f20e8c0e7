package dev.funes.group;

import dev.funes.group.ClassicMember.Protocol;
import java.util.List;

/**
 * The state of a {@link Member} that uses Kafka's classic protocol while its group migrates.
 *
 * @param generation the group's generation at the member's last join. The member knows of no
 *     partition that was granted later
 * @param interrupted true if the group migrated during a classic rebalance, and the member has not
 *     rejoined since
 * @param protocols its assignors and subscriptions, the preferred one first
 */
public record ClassicMembership(int generation, boolean interrupted, List<Protocol> protocols) {
  public ClassicMembership {
    if (protocols.isEmpty()) {
      throw new IllegalArgumentException("expected a protocol, was none");
    }
    protocols = List.copyOf(protocols);
  }

  public List<String> protocolNames() {
    return protocols.stream().map(Protocol::name).toList();
  }
}
