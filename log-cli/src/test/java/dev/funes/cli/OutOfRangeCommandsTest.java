package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.replication.node.Replica;
import dev.funes.server.testing.FunesCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What commands say about an offset that the log no longer contains. */
@Tag("cluster")
class OutOfRangeCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());

  @ParameterizedTest
  @ValueSource(ints = {0, 7})
  void showAndDescribeAgreeOnTheLagAndFlagTheOffset(int remaining) throws IOException {
    String name = "trimmed" + remaining;
    commitTenAndTrim(name, 100 + remaining, 100);

    for (String[] command : new String[][] {{"offsets", "show"}, {"group", "describe"}}) {
      assertThat(cli.run(command[0], command[1], name).succeeded().lines())
          .anyMatch(line ->
              line.matches(name + "/0 +10 +" + (100 + remaining) + " +" + remaining + " .*"))
          .contains(
              name
                  + "/0: committed offset 10 is out of range: the log starts at 100 and ends at "
                  + (100 + remaining));
      assertThat(cli.run(command[0], command[1], name, "-f", "json").succeeded().text())
          .containsPattern("\"lag(Records)?\":" + remaining + ",")
          .contains("\"startOffset\":100", "\"outOfRange\":true");
    }
    cli.run("consume", name, "-g", name, "-n", "1").failedWith(ExitCode.NOT_FOUND, "out of range");
  }

  @Test
  void theHintResetsOnlyThePartitionThatIsOutOfRange() {
    cli.run("topic", "create", "hinted", "-p", "2").succeeded();
    var partition = new TopicPartition("hinted", 1);
    try (Consumer consumer =
        Consumer.open(ClientConfig.builder().servers(cli.server()).build(), null)) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 5);
      Throwable failure = catchThrowable(() -> consumer.poll(Duration.ofMinutes(1)));

      assertThat(CommandFailures.explain(failure).hint()).contains("--to start --topic hinted:1'");
    }
  }

  @Test
  void anOffsetAtTheLogStartIsInRange() throws IOException {
    commitTenAndTrim("intact", 30, 10);

    assertThat(cli.run("offsets", "show", "intact").succeeded().lines()).hasSize(2);
    assertThat(cli.run("group", "describe", "intact", "-f", "json").succeeded().text())
        .contains("\"lagRecords\":20,", "\"outOfRange\":false");
  }

  @Test
  void consumeFailsWhenItsTopicIsRecreated() {
    cli.run("topic", "create", "again", "-p", "1").succeeded();
    cli.run("produce", "again", "a", "b", "c").succeeded();
    // Re-creates the topic while the command prints its first records.
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          private boolean recreated;

          @Override
          public void flush() {
            if (size() > 0 && !recreated) {
              recreated = true;
              try (Admin admin = Admin.open(ClientConfig.builder().servers(cli.server()).build())) {
                admin.deleteTopic("again");
                admin.createTopic("again", 1, TopicSettings.DEFAULTS);
              }
              cli.run("produce", "again", "1", "2", "3", "4", "5").succeeded();
            }
          }
        };
    String[] args = {"consume", "again", "-n", "5", "-s", cli.server()};
    StringWriter err = new StringWriter();

    int exitCode =
        FunesCommandLine.create(args, new StandardStreams(InputStream.nullInputStream(), out))
            .setErr(new PrintWriter(err, true))
            .execute(args);

    assertThat(out.toString(UTF_8)).isEqualTo("a\nb\nc\n");
    assertThat(err.toString()).contains("topic again was deleted and re-created");
    assertThat(exitCode).isEqualTo(ExitCode.NOT_FOUND);
  }

  private void commitTenAndTrim(String name, int records, long start) throws IOException {
    cli.run("topic", "create", name, "-p", "1").succeeded();
    cli.runWithInput("x\n".repeat(records).getBytes(UTF_8), "produce", name).succeeded();
    cli.run("consume", name, "-g", name, "-n", "10").succeeded();
    Replica replica = CLUSTER.node(1).replica();
    var partition = Objects.requireNonNull(replica.view().topic(name)).partition(0);
    Objects.requireNonNull(replica.log(partition)).trimBefore(start);
  }
}
