package dev.funes.http.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs random scenarios on Funes and on RabbitMQ. See docs/development/tests.md. */
@Tag("slow")
@EnabledIfSystemProperty(named = "amqp.peer", matches = ".+")
@EnabledIfSystemProperty(named = "management.peer", matches = ".+")
class DifferentialTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("amqp").withListener("http");

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS)
  void queuesDeliverWhatRabbitMqDelivers() {
    long seed = Long.getLong("funes.seed", ThreadLocalRandom.current().nextInt(1 << 30));
    long end =
        System.nanoTime()
            + Duration.ofSeconds(Long.getLong("funes.differential.seconds", 60)).toNanos();
    List<String> failures = new ArrayList<>();
    Map<String, Integer> counts = new TreeMap<>();
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      var brokers = new Scenario.Brokers(Endpoint.peer(), Endpoint.of(CLUSTER), admin);
      do {
        System.out.println("DifferentialTest: -Dfunes.seed=" + seed);
        List<String> log = new ArrayList<>();
        try {
          Scenario.run(seed, brokers, log, counts);
        } catch (Exception | AssertionError e) {
          String step = log.isEmpty() ? "setup" : log.getLast();
          failures.add("seed %d failed at %s%n%s%n".formatted(seed, step, e));
          System.out.println(String.join("\n", log) + "\n" + failures.getLast());
          e.printStackTrace(System.out);
        }
        counts.merge("scenarios", 1, Integer::sum);
        seed++;
      } while (System.nanoTime() - end < 0);
    }
    System.out.println("DifferentialTest: " + counts);
    assertThat(failures).isEmpty();
  }
}
