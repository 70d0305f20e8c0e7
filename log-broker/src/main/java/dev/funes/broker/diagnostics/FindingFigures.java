package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.Figure;

/** Creates figures in the units of {@code diagnostics.proto}. */
final class FindingFigures {
  private FindingFigures() {}

  static Figure count(String name, long value) {
    return of(name, (double) value, "");
  }

  static Figure records(String name, long value) {
    return of(name, (double) value, "records");
  }

  static Figure recordRate(String name, double value) {
    return of(name, value, "records/s");
  }

  static Figure bytes(String name, long value) {
    return of(name, (double) value, "bytes");
  }

  static Figure millis(String name, long value) {
    return of(name, (double) value, "ms");
  }

  static Figure millis(String name, double value) {
    return of(name, value, "ms");
  }

  private static Figure of(String name, double value, String unit) {
    return Figure.newBuilder()
        .setName(name)
        .setValue(Math.round(value * 1_000) / 1_000.0)
        .setUnit(unit)
        .build();
  }
}
