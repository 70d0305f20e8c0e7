package dev.funes.record;

import java.util.Locale;

/** The compression codec of a record batch. */
public enum Compression {
  NONE(0),
  GZIP(1),
  /** Snappy with snappy-java's stream framing. Readers also accept a single unframed block. */
  SNAPPY(2),
  /** The LZ4 frame format. */
  LZ4(3),
  ZSTD(4);

  /** Invariant: the codec with id i is at i. */
  private static final Compression[] BY_ID = {NONE, GZIP, SNAPPY, LZ4, ZSTD};

  private final int id;

  Compression(int id) {
    this.id = id;
  }

  /** Returns the codec id that is stored in the batch attributes, from 0 to 4. */
  public int id() {
    return id;
  }

  /**
   * Returns the codec with the given id.
   *
   * @throws IllegalArgumentException if the id is unknown
   */
  public static Compression ofId(int id) {
    if (id < 0 || id >= BY_ID.length) {
      throw new IllegalArgumentException(
          "expected a codec id from 0 to " + (BY_ID.length - 1) + ", was " + id);
    }
    return BY_ID[id];
  }

  /**
   * Returns the codec with the given name: {@code none}, {@code gzip}, {@code snappy}, {@code lz4}
   * or {@code zstd}.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static Compression ofName(String lowerCaseName) {
    for (Compression compression : BY_ID) {
      if (compression.lowerCaseName().equals(lowerCaseName)) {
        return compression;
      }
    }
    throw new IllegalArgumentException(
        "expected one of none, gzip, snappy, lz4, zstd, was \"" + lowerCaseName + "\"");
  }

  /** Returns the name that {@link #ofName} accepts. */
  public String lowerCaseName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
