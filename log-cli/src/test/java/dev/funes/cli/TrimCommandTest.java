package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.TrimmedPartition;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes topic trim} on a topic whose two partitions hold "a b c d" and "x y". */
@Tag("cluster")
class TrimCommandTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private Cli cli = new Cli("");
  private String topic = "";

  @BeforeEach
  void fillTheTopic(TestInfo test) {
    cli = new Cli(CLUSTER.addresses());
    topic = test.getTestMethod().orElseThrow().getName();
    cli.run("topic", "create", topic, "-p", "2").succeeded();
    cli.runWithInput("a\nb\nc\nd\n".getBytes(UTF_8), "produce", topic, "-p", "0").succeeded();
    cli.runWithInput("x\ny\n".getBytes(UTF_8), "produce", topic, "-p", "1").succeeded();
  }

  private Cli.Result trim(String... options) {
    return cli.run(
        Stream.concat(Stream.of("topic", "trim", topic), Stream.of(options))
            .toArray(String[]::new));
  }

  private List<String> remaining() {
    return cli.run("consume", topic, "-o", "start", "-e").succeeded().lines().stream()
        .sorted()
        .toList();
  }

  @Test
  void trimsChosenPartitionsToAnOffset() {
    assertThat(trim("--to", "3", "-p", "0,0", "--yes", "-f", "json").succeeded().text().strip())
        .isEqualTo(
            """
            {"topic":"%s","dryRun":false,"deletedRecords":3,"partitions":[{"partition":0,\
            "previousStartOffset":0,"startOffset":3,"endOffset":4,"deletedRecords":3}]}\
            """
                .formatted(topic));

    assertThat(remaining()).containsExactly("d", "x", "y");
  }

  @Test
  void keepsTheLastRecordsOfEachPartition() {
    assertThat(trim("--to", "-3", "-y").succeeded().lines())
        .last()
        .isEqualTo("deleted 1 record from topic " + topic);

    assertThat(remaining()).containsExactly("b", "c", "d", "x", "y");
  }

  @Test
  void trimsToATimeAndToTheEnd() {
    assertThat(trim("--to", "@-1h", "-y").succeeded().text()).contains("deleted 0 records");
    assertThat(trim("--to", "@2200-01-01", "-p", "1", "-y").succeeded().text())
        .contains("deleted 2 records");
    assertThat(trim("-o", "end", "-y").succeeded().text()).contains("deleted 4 records");

    assertThat(remaining()).isEmpty();
  }

  @Test
  void anAdminTrimsAllPartitionsOrNone() {
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      assertThat(admin.trimTopic(topic, Map.of(), false)).isEmpty();
      assertThat(admin.trimTopic(topic, new LogPosition.At(2), false))
          .containsExactly(new TrimmedPartition(0, 0, 2, 4), new TrimmedPartition(1, 0, 2, 2));
    }

    assertThat(remaining()).containsExactly("c", "d");
  }

  @Test
  void deletesNothingInADryRunWithoutConfirmationOrAfterAMistake() {
    assertThat(trim("--to", "end", "--dry-run", "--yes").succeeded().text())
        .contains("would delete 6 records");
    trim("--to", "end").failedWith(ExitCode.USAGE, "deleting records requires --yes");
    trim("--to", "3", "-y")
        .failedWith(ExitCode.USAGE, "offset 3 is beyond the end offset 2 of partition 1");
    trim("--to", "end", "-p", "0,2", "-y")
        .failedWith(ExitCode.NOT_FOUND, "partition 2 does not exist");
    assertThat(trim("--to", "end", "-p", ",", "-y").exitCode()).isEqualTo(ExitCode.USAGE);
    trim("--to", "soon", "-y").failedWith(ExitCode.USAGE, "soon");
    assertThat(cli.run("topic", "trim", "missing", "--to", "end", "-y").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);

    assertThat(remaining()).hasSize(6);
  }
}
