package dev.funes.broker.activity;

import dev.funes.broker.traffic.Traffic;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The gauges of one metric. A scrape reads stored numbers. Labels that have a gauge keep it, and
 * those beyond {@link Traffic#LABELS_MAX} are combined. One thread at a time calls it.
 */
final class GaugeFamily {
  private static final class Cell {
    volatile double value;
    @Nullable Meter gauge;
  }

  private final MeterRegistry registry;
  private final String name;
  private final String description;
  private final List<String> labels;
  private final List<String> other;
  private final DoubleBinaryOperator combine;
  private final Map<List<String>, Cell> cells = new HashMap<>();
  private boolean counts;

  GaugeFamily(
      MeterRegistry registry,
      String name,
      String description,
      DoubleBinaryOperator combine,
      String... labels) {
    this.registry = registry;
    this.name = name;
    this.description = description;
    this.combine = combine;
    this.labels = List.of(labels);
    this.other = Collections.nCopies(labels.length, Traffic.OTHER);
  }

  /** Exports counters instead. {@link #set} then takes their increases. */
  GaugeFamily counting() {
    counts = true;
    return this;
  }

  /** Replaces all values. Each key holds the values of the labels. */
  void set(Map<List<String>, Double> values) {
    Map<List<String>, Double> shown = new HashMap<>();
    List<Map.Entry<List<String>, Double>> added = new ArrayList<>();
    for (Map.Entry<List<String>, Double> entry : values.entrySet()) {
      if (cells.containsKey(entry.getKey())) {
        shown.put(entry.getKey(), entry.getValue());
      } else {
        added.add(entry);
      }
    }
    for (Map.Entry<List<String>, Double> entry : added) {
      if (shown.size() < Traffic.LABELS_MAX) {
        shown.put(entry.getKey(), entry.getValue());
      } else if (!entry.getValue().isNaN()) {
        shown.merge(other, entry.getValue(), combine::applyAsDouble);
      }
    }
    cells.forEach((key, cell) -> {
      if (!shown.containsKey(key) && cell.gauge != null) {
        registry.remove(cell.gauge);
      }
    });
    cells.keySet().retainAll(shown.keySet());
    shown.forEach((key, value) -> {
      Cell cell = cells.get(key);
      if (cell == null) {
        cells.put(key, register(key, value));
      } else {
        double before = counts ? cell.value : 0;
        cell.value = before + value;
      }
    });
  }

  private Cell register(List<String> key, double value) {
    Cell cell = new Cell();
    cell.value = value;
    List<Tag> tags =
        IntStream.range(0, key.size()).mapToObj(i -> Tag.of(labels.get(i), key.get(i))).toList();
    cell.gauge =
        counts
            ? FunctionCounter.builder(name, cell, each -> each.value)
                .description(description)
                .tags(tags)
                .register(registry)
            : Gauge.builder(name, cell, each -> each.value)
                .description(description)
                .tags(tags)
                .register(registry);
    return cell;
  }
}
