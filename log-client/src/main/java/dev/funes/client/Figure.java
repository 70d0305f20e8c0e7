package dev.funes.client;

/** A measured value behind an {@link Explanation} or a {@link Finding}. Immutable. */
public final class Figure {
  private final dev.funes.proto.v1.Figure figure;

  Figure(dev.funes.proto.v1.Figure figure) {
    this.figure = figure;
  }

  /** Returns a label for people, such as {@code oldest unread record}. */
  public String name() {
    return figure.getName();
  }

  /** Returns the value, in the {@link #unit}. */
  public double value() {
    return figure.getValue();
  }

  /**
   * Returns {@code records}, {@code records/s}, {@code bytes}, {@code bytes/s}, {@code ms}, or an
   * empty string for a count.
   */
  public String unit() {
    return figure.getUnit();
  }

  @Override
  public String toString() {
    return (name() + ": " + value() + " " + unit()).strip();
  }
}
