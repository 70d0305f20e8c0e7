package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A record counts as consumed only once the reader has taken it from the pipe. */
@Timeout(120)
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
class PipeReaderTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withInitialRebalanceDelayMillis(0);

  private final Cli cli = new Cli(CLUSTER.addresses());

  @ParameterizedTest
  @CsvSource({"topic, orders, consume orders -e -g g", "queue, jobs, queue consume jobs -e"})
  void theRecordsThatAReaderLeavesAreDeliveredAgain(String kind, String name, String command)
      throws Exception {
    cli.run(kind, "create", name, "-p", "1").succeeded();
    cli.run("produce", name, "a", "b", "c", "d").succeeded();
    String[] args = (command + " --server " + CLUSTER.addresses()).split(" ", -1);

    // The shell reads byte by byte, so it takes exactly two lines.
    List<Process> pipeline =
        ProcessBuilder.startPipeline(
            List.of(
                new ProcessBuilder(Cli.commandLine(args))
                    .redirectError(ProcessBuilder.Redirect.INHERIT),
                new ProcessBuilder("sh", "-c", "read -r a; read -r b; exit 1")));

    assertThat(pipeline.getFirst().waitFor()).isZero();
    assertThat(cli.run(command.split(" ", -1)).succeeded().lines()).containsExactly("c", "d");
  }
}
