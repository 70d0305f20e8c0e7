package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class BlockedMovesTest {
  private static final String WARNING = "warning: node 1 is unreachable, and no raft group moves";
  private static final String REASON = "moves are waiting because node 1 is unreachable";

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(4);

  @Test
  void commandsNameTheDeadNodeThatHoldsUpTheMovesOfAnother() throws IOException {
    var cli = new Cli(CLUSTER.address(3));
    cli.run("cluster", "status", "--wait-healthy").succeeded();
    CLUSTER.kill(1);
    List<Integer> ports = FreePorts.pick(2);
    String replace =
        "cluster replace-node %d --id 5 --host 127.0.0.1 --port %d --raft-port %d --dry-run";

    eventually(() ->
        assertThat(cli.run("cluster", "describe").text())
            .contains("3 of 4 nodes reachable", "5 of 5 raft groups have a leader")
            .doesNotContain("moves are waiting"));
    eventually(() -> {
      String[] wrong = replace.formatted(2, ports.get(0), ports.get(1)).split(" ", -1);
      assertThat(cli.run(wrong).succeeded().err()).contains(WARNING);
      String[] right = replace.formatted(1, ports.get(0), ports.get(1)).split(" ", -1);
      assertThat(cli.run(right).succeeded().err()).doesNotContain("warning");
    });
    eventually(() -> {
      Cli.Result drain = cli.run("cluster", "drain", "2", "--timeout", "1s");
      assertThat(drain.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
      assertThat(drain.err()).contains(WARNING, REASON);
    });
    eventually(() -> assertThat(cli.run("cluster", "describe").text()).contains(REASON));
  }

  /** On a busy machine, a live node can also count as unreachable for a moment. */
  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofMinutes(2)).pollInSameThread().untilAsserted(assertion);
  }
}
