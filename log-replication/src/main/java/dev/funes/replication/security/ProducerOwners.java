package dev.funes.replication.security;

import static dev.funes.replication.security.ValueCodec.requireNew;

import dev.funes.replication.command.WireFormat;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps producer ids to the principals that own them. A principal gets a number when it first
 * allocates an id, and that number forms bits 40 to 62 of all its ids, so the state grows with the
 * principals and not with the producers. Number 0 marks an id without an owner.
 *
 * <p>Only the apply thread changes or encodes an instance. Any thread may call {@link #ownerOf}.
 */
public final class ProducerOwners {
  /** How many principals can own producer ids at one time. */
  public static final int OWNERS_MAX = 50_000;

  private static final int SERIAL_BITS = 40;
  private static final int NUMBER_MAX = (1 << (Long.SIZE - 1 - SERIAL_BITS)) - 1;

  /** The principal that allocated an id least recently comes first. */
  private final SequencedMap<String, Integer> numbers = new LinkedHashMap<>();

  private final Map<Integer, String> principals = new ConcurrentHashMap<>();
  private int lastNumber;

  /** False for a negative id, and for one that was allocated without a principal. */
  public static boolean hasOwner(long producerId) {
    return producerId >> SERIAL_BITS > 0;
  }

  /** Returns null if the id has no owner, was never allocated, or its owner was evicted. */
  public @Nullable String ownerOf(long producerId) {
    return principals.get((int) (producerId >> SERIAL_BITS));
  }

  /**
   * Returns a principal's producer id with a serial number. If the table is full, a new principal
   * evicts the one that allocated an id least recently.
   */
  public long allocate(String principal, long serial, int ownersMax) {
    Integer number = numbers.get(principal);
    if (number == null) {
      while (!numbers.isEmpty() && numbers.size() >= Math.min(ownersMax, NUMBER_MAX)) {
        principals.remove(numbers.pollFirstEntry().getValue());
      }
      do {
        lastNumber = Math.floorMod(lastNumber, NUMBER_MAX) + 1;
      } while (principals.containsKey(lastNumber));
      number = lastNumber;
      principals.put(number, principal);
    }
    numbers.putLast(principal, number);
    return (long) number << SERIAL_BITS | (serial & ((1L << SERIAL_BITS) - 1));
  }

  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  /** Returns {@code [lastNumber:i32][count:i32]}, then each name and number, in eviction order. */
  public ByteBuffer encode() {
    return new WireBuffer()
        .putInt(lastNumber)
        .putAll(
            numbers.entrySet(),
            (out, owner) -> out.putString(owner.getKey()).putInt(owner.getValue()))
        .finish();
  }

  public static ProducerOwners read(ByteBuffer in) {
    ProducerOwners owners = new ProducerOwners();
    owners.lastNumber = WireFormat.readInt(in);
    for (int left = WireFormat.readCount(in, Short.BYTES + Integer.BYTES); left > 0; left--) {
      String principal = WireFormat.readString(in);
      int number = WireFormat.readInt(in);
      requireNew(owners.numbers.put(principal, number), "owner");
      requireNew(owners.principals.put(number, principal), "owner number");
    }
    return owners;
  }
}
