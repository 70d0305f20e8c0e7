package dev.funes.group;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A member of a classic group.
 *
 * @param id assigned by the coordinator, never empty
 * @param instanceId the name of a static member; otherwise empty
 * @param rebalanceTimeoutMillis how long a rebalance waits for the member to rejoin
 * @param joinedMillis the coordinator's time when the member first joined
 * @param protocols the protocols that it supports, the preferred one first
 * @param assignment what the group's leader assigned to it in the current generation
 */
public record ClassicMember(
    String id,
    String instanceId,
    String clientId,
    String host,
    int sessionTimeoutMillis,
    int rebalanceTimeoutMillis,
    long joinedMillis,
    List<Protocol> protocols,
    OpaqueBytes assignment) {

  private static final int LENGTH_BYTES_MAX = 5;
  private static final int NUMBERS_BYTES_MAX = 30;

  /** A protocol, such as a consumer's assignor, and the member's input to it. */
  public record Protocol(String name, OpaqueBytes metadata) {}

  public ClassicMember {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("expected a member id, was empty");
    }
    protocols = List.copyOf(protocols);
  }

  public boolean isStatic() {
    return !instanceId.isEmpty();
  }

  /** The member's metadata for a protocol; empty if it does not support the protocol. */
  public OpaqueBytes metadata(String protocol) {
    return protocols.stream()
        .filter(each -> each.name().equals(protocol))
        .findFirst()
        .map(Protocol::metadata)
        .orElse(OpaqueBytes.EMPTY);
  }

  public ClassicMember withAssignment(OpaqueBytes next) {
    return new ClassicMember(
        id,
        instanceId,
        clientId,
        host,
        sessionTimeoutMillis,
        rebalanceTimeoutMillis,
        joinedMillis,
        protocols,
        next);
  }

  /** An upper bound of the member's size in an encoded record. */
  public long sizeBytes() {
    long bytes =
        NUMBERS_BYTES_MAX
            + assignment.size()
            + textBytes(id)
            + textBytes(instanceId)
            + textBytes(clientId)
            + textBytes(host);
    for (Protocol protocol : protocols) {
      bytes += textBytes(protocol.name()) + LENGTH_BYTES_MAX + protocol.metadata().size();
    }
    return bytes;
  }

  private static long textBytes(String text) {
    return 1L + LENGTH_BYTES_MAX + text.getBytes(StandardCharsets.UTF_8).length;
  }
}
