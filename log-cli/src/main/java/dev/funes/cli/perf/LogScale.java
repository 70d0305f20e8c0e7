package dev.funes.cli.perf;

import java.util.ArrayList;
import java.util.List;

/** A logarithmic axis, needed because tail latency can be a thousand times the median. */
record LogScale(double min, double max) {
  private static final double[] STEPS = {1, 2, 5};

  /** Returns a scale between the ticks that enclose both values, which must be positive. */
  static LogScale over(double lowest, double highest) {
    double min = lowest;
    double max = highest;
    for (double step : steps(lowest / 10, highest * 10)) {
      min = step <= lowest ? step : min;
      if (step > highest) {
        max = step;
        break;
      }
    }
    return new LogScale(min, max);
  }

  /** Returns the position of a value on the axis, from 0 to 1. */
  double position(double value) {
    double clamped = Math.clamp(value, min, max);
    return Math.log(clamped / min) / Math.log(max / min);
  }

  /** Returns the ticks: 1, 2 and 5 times each power of ten. */
  List<Double> steps() {
    return steps(min, max);
  }

  private static List<Double> steps(double from, double to) {
    List<Double> steps = new ArrayList<>();
    // The bounds are widened slightly to allow for floating-point error.
    for (int power = (int) Math.floor(Math.log10(from));
        Math.pow(10, power) <= to * 1.001;
        power++) {
      for (double step : STEPS) {
        double value = step * Math.pow(10, power);
        if (value >= from * 0.999 && value <= to * 1.001) {
          steps.add(value);
        }
      }
    }
    return steps;
  }
}
