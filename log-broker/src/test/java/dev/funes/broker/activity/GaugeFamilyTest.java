package dev.funes.broker.activity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.metrics.NodeRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GaugeFamilyTest {
  @Test
  void labelsAreLimitedAndDisappearWithTheirValues() {
    PrometheusMeterRegistry registry = NodeRegistry.create();
    GaugeFamily family = new GaugeFamily(registry, "lag", "Lag", Double::sum, "group");

    for (double value : new double[] {1, 2}) {
      family.set(
          IntStream.range(0, 1_500)
              .boxed()
              .collect(Collectors.toMap(i -> List.of("g" + i), _ -> value)));
      assertThat(registry.getMeters()).hasSize(1_001);
      assertThat(registry.scrape()).contains("funes_lag{group=\"(other)\"} " + 500 * value);
    }
    family.set(Map.of(List.of("g1499"), 3.0));

    assertThat(registry.scrape().lines().filter(line -> !line.startsWith("#")))
        .containsExactly("funes_lag{group=\"g1499\"} 3.0");
  }
}
