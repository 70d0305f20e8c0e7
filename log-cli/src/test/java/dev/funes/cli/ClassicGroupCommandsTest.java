package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The group and offset commands on a group of Kafka consumers. */
@Tag("slow")
class ClassicGroupCommandsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withListener("kafka");

  private final Cli cli = new Cli(CLUSTER.addresses());

  @Test
  void aClassicGroupIsShownAndManaged() {
    cli.run("topic", "create", "orders", "-p", "1").succeeded();
    cli.run("produce", "orders", "a", "b", "c").succeeded();
    String member = startStaticMember();

    assertThat(cli.run("group", "list").succeeded().lines())
        .anyMatch(line -> line.matches("shipping +stable +1 +1 +classic"));
    assertThat(cli.run("group", "describe", "shipping").succeeded().lines())
        .anyMatch(line ->
            line.contains("assignor range")
                && line.endsWith("classic Kafka group of type consumer"))
        .anyMatch(line -> line.startsWith(member) && line.contains("my?[2Jclient"))
        .anyMatch(line -> line.matches("orders/0 +1 +3 +2 .* " + member));
    assertThat(
            cli.run("group", "describe", "shipping", "-f", "json").succeeded().lines().getFirst())
        .contains("\"assignor\":\"range\",\"kind\":\"classic\",\"protocolType\":\"consumer\"");
    assertThat(cli.run("offsets", "history", "shipping", "-f", "json").succeeded().lines())
        .singleElement()
        .asString()
        .contains(member);
    cli.run("group", "pause", "shipping").failedWith(ExitCode.USAGE, "cannot pause");
    cli.run("group", "delete", "shipping", "--yes")
        .failedWith(ExitCode.CONFLICT, "stop them first");
    cli.run("offsets", "reset", "shipping", "--to", "end", "--yes")
        .failedWith(ExitCode.CONFLICT, "stop them first");

    cli.run("group", "kick", "shipping", "one").succeeded();
    cli.run("offsets", "reset", "shipping", "--to", "end", "--yes").succeeded();
    cli.run("offsets", "undo", "shipping", "--yes").succeeded();
    assertThat(cli.run("offsets", "show", "shipping", "-f", "json").succeeded().lines().getFirst())
        .contains("\"offset\":1,");
    cli.run("group", "delete", "shipping", "--yes").succeeded();
  }

  /** Commits offset 1 and returns the member id. A static member stays after it is closed. */
  private static String startStaticMember() {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            CLUSTER.addresses("kafka"),
            "group.id",
            "shipping",
            "group.protocol",
            "classic",
            "group.instance.id",
            "one",
            "client.id",
            "my\u001b[2Jclient",
            "session.timeout.ms",
            "600000",
            "enable.auto.commit",
            "false");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() ->
              consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
      consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)));
      return consumer.groupMetadata().memberId();
    }
  }
}
