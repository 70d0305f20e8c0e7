package dev.funes.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.security.Resource;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScrapeFilterTest {
  private final PrometheusMeterRegistry registry = NodeRegistry.create();

  @Test
  void aSeriesNeedsBothItsTopicAndItsGroup() {
    for (String group : List.of("open", "secret")) {
      for (String topic : List.of("open", "secret", "")) {
        registry.counter("lag", "group", group, "topic", topic, "raft_group", "1").increment();
      }
    }
    Set<Resource> visible = Set.of(Resource.topic("open"), Resource.group("open"));

    assertThat(ScrapeFilter.apply(registry.scrape(), visible::contains).lines())
        .filteredOn(line -> !line.startsWith("#"))
        .containsExactly(
            "funes_lag_total{group=\"open\",raft_group=\"1\",topic=\"\"} 1.0",
            "funes_lag_total{group=\"open\",raft_group=\"1\",topic=\"open\"} 1.0");
  }

  @Test
  void namesWithSpecialCharactersAreCheckedAsTheyAre() {
    String group = "a\",topic=\"b\"} \\n\n\r{ü\\";
    registry.counter("lag", "group", group, "topic", "t").increment();
    List<Resource> checked = new ArrayList<>();

    assertThat(ScrapeFilter.apply(registry.scrape(), checked::add)).isEqualTo(registry.scrape());
    assertThat(checked).containsExactly(Resource.group(group), Resource.topic("t"));
  }

  @Test
  void theMaximumOfATimerIsDropped() {
    LatencyBuckets.histogram("queue").register(registry);

    assertThat(registry.scrape()).contains("funes_queue_seconds_max");
    assertThat(ScrapeFilter.apply(registry.scrape(), _ -> true))
        .contains("funes_queue_seconds_bucket{le=\"0.001\"} 0")
        .doesNotContain("_max");
  }
}
