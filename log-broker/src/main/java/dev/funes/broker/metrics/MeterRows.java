package dev.funes.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * Meters that read their values from a table: each row has its own labels, and one meter per
 * column. The meters of a row are removed with the row. One thread at a time updates the rows.
 */
final class MeterRows<T> {
  private static final class Row<T> {
    private final List<Meter> meters = new ArrayList<>();
    private volatile T value;

    Row(T value) {
      this.value = value;
    }
  }

  private final MeterRegistry registry;
  private final List<BiFunction<Tags, Row<T>, Meter>> columns = new ArrayList<>();
  private final Map<Tags, Row<T>> rows = new HashMap<>();

  MeterRows(MeterRegistry registry) {
    this.registry = registry;
  }

  MeterRows<T> gauge(String name, String description, ToDoubleFunction<T> value) {
    columns.add((tags, row) ->
        Gauge.builder(name, row, each -> value.applyAsDouble(each.value))
            .description(description)
            .tags(tags)
            .register(registry));
    return this;
  }

  /** Adds a gauge that is 1 or 0. */
  MeterRows<T> flag(String name, String description, Predicate<T> value) {
    return gauge(name, description, row -> value.test(row) ? 1 : 0);
  }

  MeterRows<T> counter(String name, String description, ToDoubleFunction<T> value) {
    columns.add((tags, row) ->
        FunctionCounter.builder(name, row, each -> value.applyAsDouble(each.value))
            .description(description)
            .tags(tags)
            .register(registry));
    return this;
  }

  MeterRows<T> timer(
      String name, String description, ToLongFunction<T> count, ToDoubleFunction<T> nanos) {
    columns.add((tags, row) ->
        FunctionTimer.builder(
                name,
                row,
                each -> count.applyAsLong(each.value),
                each -> nanos.applyAsDouble(each.value),
                TimeUnit.NANOSECONDS)
            .description(description)
            .tags(tags)
            .register(registry));
    return this;
  }

  /** Sets the only row, which has no labels. */
  void update(T value) {
    update(Map.of(Tags.empty(), value));
  }

  /** Replaces all rows. */
  void update(Map<Tags, T> values) {
    rows.forEach((tags, row) -> {
      if (!values.containsKey(tags)) {
        row.meters.forEach(registry::remove);
      }
    });
    rows.keySet().retainAll(values.keySet());
    values.forEach(
        (tags, value) -> rows.computeIfAbsent(tags, _ -> add(tags, value)).value = value);
  }

  private Row<T> add(Tags tags, T value) {
    Row<T> row = new Row<>(value);
    columns.forEach(column -> row.meters.add(column.apply(tags, row)));
    return row;
  }
}
