package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.time.Instant;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Positions, times, partition lists, aliases and the order of options, against a real node. */
@Tag("cluster")
class SyntaxTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final long nowSeconds = Instant.now().getEpochSecond();

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" "));
  }

  private static Cli.Result runExactly(String line) {
    return Cli.runExactly(new byte[0], line.replace("ADDRESS", CLUSTER.addresses()).split(" "));
  }

  @BeforeAll
  static void fill() {
    run("topic create t -p 3").succeeded();
    for (int partition = 0; partition < 3; partition++) {
      run("produce t v" + partition + " -p " + partition).succeeded();
    }
    run("offsets commit g t/0=0").succeeded();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consume t -e -o @%d",
        "replay t --from @%d",
        "replay t --to @%d",
        "perf consume t --from @%d",
        "offsets reset g --yes --to @%d",
        "offsets at @%d t",
        "offsets diff g @%d",
        "offsets export g --at @%d",
        "consume t -e -o %d",
        "replay t --from %d",
        "offsets reset g --yes --to %d",
      })
  void everyCommandRejectsBareEpochSeconds(String line) {
    run(line.replace("%d", Long.toString(nowSeconds)))
        .failedWith(ExitCode.USAGE, "@" + nowSeconds + "s for epoch seconds");

    assertThat(run("offsets export g").succeeded().text()).contains("\"offset\":0");
  }

  @Test
  void anOrdinaryOffsetBeyondTheEndStillMeansTheEnd() {
    run("offsets reset far --yes --topic t:0 --to 999999999").succeeded();

    assertThat(run("offsets export far").succeeded().text()).contains("\"offset\":1");
  }

  @Test
  void readsFromExplicitEpochSeconds() {
    assertThat(run("consume t -e -o @" + (nowSeconds - 60) + "s").succeeded().lines()).hasSize(3);
    assertThat(run("consume t -e -o @" + (nowSeconds + 86_400) + "s").succeeded().out()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "consume t -e -o earliest, 3",
    "consume t -e -o beginning, 3",
    "consume t -e -o latest, 0",
    "replay t --from earliest --to latest, 3",
    "replay t --from latest, 0",
  })
  void acceptsOtherNamesForStartAndEnd(String line, int records) {
    assertThat(run(line).succeeded().lines()).hasSize(records);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-p 0,2 t", "t -p 2 -p 0", "t -p 0,2,0", "t -p 0,2 -g listed"})
  void readsAListOfPartitions(String words) {
    assertThat(run("consume -e " + words).succeeded().lines())
        .containsExactlyInAnyOrder("v0", "v2");
  }

  @Test
  void namesTheMissingPartitionOfAList() {
    run("consume t -e -p 0,3").failedWith(ExitCode.NOT_FOUND, "partition 3 does not exist");
  }

  @ParameterizedTest
  @ValueSource(strings = {"topic", "group"})
  void lsIsList(String command) {
    assertThat(run(command + " ls").succeeded().text())
        .isNotEmpty()
        .isEqualTo(run(command + " list").text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-s ADDRESS topic describe t",
        "-sADDRESS --verbose --timeout=30s topic describe t",
        "--timeout 30s --server=ADDRESS consume t -e",
        "topic -s ADDRESS describe t",
        "-s ADDRESS cluster status",
        "-s ADDRESS offsets show g",
        "-s :overridden topic describe t -s ADDRESS",
        "-s :overridden topic -s ADDRESS describe t",
        "-s ADDRESS version",
        "-s ADDRESS help consume",
      })
  void acceptsConnectionOptionsBeforeTheCommand(String line) {
    assertThat(runExactly(line).succeeded().out()).isNotEmpty();
  }

  @Test
  void usesATimeoutGivenBeforeTheCommand() {
    run("topic create unanswered").succeeded();

    runExactly("--timeout 1234ms -s ADDRESS request unanswered hello")
        .failedWith(ExitCode.NO_REPLY, "1234 ms");
  }

  @ParameterizedTest
  @CsvSource({
    "perf produce, perf",
    "-s perf topic list, topic",
    "--verbose --timeout 1s -s=x dev, dev",
    "--help dev, --help",
    "-s, ''"
  })
  void findsTheCommandAfterTheOptions(String line, String command) {
    assertThat(CommandWord.of(line.split(" "))).isEqualTo(command);
  }
}
