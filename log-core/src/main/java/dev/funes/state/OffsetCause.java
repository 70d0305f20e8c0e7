package dev.funes.state;

/** The reason for a change of a consumer group's committed offsets. */
public enum OffsetCause {
  /** A member or a standalone consumer committed its position. */
  COMMIT(1),
  /** The offsets were reset on request. */
  RESET(2),
  /** The offsets were reverted to their values before an earlier history entry. */
  UNDO(3),
  /** The offsets were imported from a file. */
  IMPORT(4),
  /** The offsets were copied from another consumer group. */
  COPY(5),
  /** The offsets were deleted, on request or with their topic. */
  DELETE(6);

  private final byte number;

  OffsetCause(int number) {
    this.number = (byte) number;
  }

  /** Returns the stored number, which is never reused. */
  public byte number() {
    return number;
  }

  /** Returns the cause with this number, or throws IllegalArgumentException. */
  public static OffsetCause of(long number) {
    for (OffsetCause each : values()) {
      if (each.number == number) {
        return each;
      }
    }
    throw new IllegalArgumentException("expected a cause from 1 to 6, was " + number);
  }
}
