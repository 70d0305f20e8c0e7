package dev.funes.broker.activity;

import dev.funes.broker.traffic.Traffic;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The gauges of one metric. A scrape reads stored numbers. Labels that have a gauge keep it, and
 * those beyond {@link Traffic#LABELS_MAX} are combined. Only the sampling thread calls it.
 */
final class GaugeFamily {
  private static final class Cell {
    volatile double value;
    @Nullable Gauge gauge;
  }

  private final MeterRegistry registry;
  private final String name;
  private final String description;
  private final List<String> labels;
  private final List<String> other;
  private final DoubleBinaryOperator combine;
  private final Map<List<String>, Cell> cells = new HashMap<>();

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
    cells.forEach(
        (key, cell) -> {
          if (!shown.containsKey(key) && cell.gauge != null) {
            registry.remove(cell.gauge);
          }
        });
    cells.keySet().retainAll(shown.keySet());
    shown.forEach(
        (key, value) -> cells.computeIfAbsent(key, _ -> register(key, value)).value = value);
  }

  private Cell register(List<String> key, double value) {
    Cell cell = new Cell();
    cell.value = value;
    Gauge.Builder<Cell> gauge =
        Gauge.builder(name, cell, each -> each.value).description(description);
    for (int i = 0; i < key.size(); i++) {
      gauge.tag(labels.get(i), key.get(i));
    }
    cell.gauge = gauge.register(registry);
    return cell;
  }
}
