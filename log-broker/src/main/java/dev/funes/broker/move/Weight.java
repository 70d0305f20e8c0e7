package dev.funes.broker.move;

/** The load of a partition or a Raft group. In each dimension, 1 is a Raft group's fair share. */
record Weight(double size, double traffic, double count) {
  static final Weight ZERO = new Weight(0, 0, 0);

  Weight plus(Weight other) {
    return new Weight(size + other.size, traffic + other.traffic, count + other.count);
  }

  Weight minus(Weight other) {
    return new Weight(size - other.size, traffic - other.traffic, count - other.count);
  }

  double dot(Weight other) {
    return size * other.size + traffic * other.traffic + count * other.count;
  }

  double length() {
    return Math.sqrt(dot(this));
  }

  /** The magnitudes of the dimensions that fluctuate between measurements. */
  Weight measured() {
    return new Weight(Math.abs(size), Math.abs(traffic), 0);
  }
}
