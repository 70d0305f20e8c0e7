package dev.funes.group;

import java.util.List;

/** The strategy that assigns partitions to the members of a group. */
public enum Assignor {
  /** Balances partitions evenly, and moves as few as possible. */
  BALANCED(0),
  /** Gives each member a contiguous range of each topic's partitions. */
  RANGE(1),
  /** Like BALANCED, but prefers members in a replica's zone as long as the balance is kept. */
  RACK(2);

  private final byte number;

  Assignor(int number) {
    this.number = (byte) number;
  }

  /** Returns the stored number, which is never reused. */
  public byte number() {
    return number;
  }

  /**
   * The assignor of a group with members: that of the oldest one, counting classic members last.
   */
  public static Assignor chosenBy(List<Member> members) {
    return members.stream()
        .filter(member -> !member.isClassic())
        .findFirst()
        .orElse(members.getFirst())
        .assignor();
  }

  /** Returns the assignor with this number, or throws IllegalArgumentException. */
  public static Assignor of(long number) {
    for (Assignor each : values()) {
      if (each.number == number) {
        return each;
      }
    }
    throw new IllegalArgumentException("expected an assignor from 0 to 2, was " + number);
  }
}
