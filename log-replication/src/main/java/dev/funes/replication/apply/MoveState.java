package dev.funes.replication.apply;

import dev.funes.replication.command.WireFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The part that a Raft group has in the latest move of a partition: a row of {@link
 * StateTable#MOVES}.
 *
 * @param swaps of the source's partition, which a copy must match
 * @param epochShift is added to the Raft term to give the leader epoch of a new batch. Epochs must
 *     not decrease at a move, or librdkafka takes its position for an old one and commits nothing
 * @param formerNamespaces of the tiers of the Raft groups that had the partition before
 */
public record MoveState(
    Role role, long attempt, long swaps, int epochShift, List<String> formerNamespaces) {
  private static final byte LAYOUT = 1;

  /** The order of the constants is a stored format. */
  public enum Role {
    /** The Raft group has the partition and accepts its changes. */
    OPEN,
    /** It has the partition, which can only be read. */
    SEALED,
    /** It has a copy, which only the move can read or change. */
    COPY,
    /** It has nothing. The row keeps a node with an old view from creating the partition again. */
    GONE
  }

  public MoveState {
    formerNamespaces = List.copyOf(formerNamespaces);
  }

  /** A partition that has inherited nothing. */
  MoveState(Role role, long attempt, long swaps) {
    this(role, attempt, swaps, 0, List.of());
  }

  MoveState with(Role next, long nextAttempt) {
    return new MoveState(next, nextAttempt, swaps, epochShift, formerNamespaces);
  }

  MoveState withInherited(int shift, List<String> namespaces) {
    return new MoveState(role, attempt, swaps, shift, namespaces);
  }

  @SuppressWarnings("EnumOrdinal") // MoveApplierTest pins the order of the roles.
  byte[] encode() {
    int names = formerNamespaces.stream().mapToInt(WireFormat::stringBytes).sum();
    ByteBuffer out = ByteBuffer.allocate(2 * Byte.BYTES + 2 * Long.BYTES + Integer.BYTES + names);
    out.put(LAYOUT).put((byte) role.ordinal()).putLong(attempt).putLong(swaps).putInt(epochShift);
    formerNamespaces.forEach(each -> WireFormat.putString(out, each));
    return out.array();
  }

  static MoveState decode(byte[] row) {
    ByteBuffer in = ByteBuffer.wrap(row);
    if (in.get() != LAYOUT) {
      throw new IllegalStateException("unknown layout " + row[0] + " of the state of a move");
    }
    Role role = Role.values()[in.get()];
    long attempt = in.getLong();
    long swaps = in.getLong();
    int epochShift = in.getInt();
    List<String> namespaces = new ArrayList<>();
    while (in.hasRemaining()) {
      namespaces.add(WireFormat.readString(in));
    }
    return new MoveState(role, attempt, swaps, epochShift, namespaces);
  }
}
