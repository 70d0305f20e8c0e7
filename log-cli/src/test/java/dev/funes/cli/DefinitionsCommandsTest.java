package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code funes export}, {@code funes apply} and the commands that change exchanges. */
@Tag("cluster")
class DefinitionsCommandsTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());

  private Cli.Result run(String command) {
    return cli.run(command.split(" ", -1));
  }

  private Cli.Result apply(String file, String options) {
    return cli.runWithInput(file.getBytes(UTF_8), ("apply - " + options).split(" ", -1));
  }

  @Test
  void appliesTheExampleOfTheGuideOnlyWhenConfirmed() throws IOException {
    String file =
        Files.readString(Path.of("../docs/guide/definitions.md"))
            .split("```yaml\n", -1)[1]
            .split("```", -1)[0];

    assertThat(apply(file, "--dry-run").succeeded().lines())
        .contains("+ topic orders")
        .endsWith("dry run: 11 to create, 0 to alter, 0 to delete");
    apply(file, "--prune").failedWith(ExitCode.USAGE, "requires --yes");
    apply(file + "  - {principal: x}", "--yes")
        .failedWith(ExitCode.USAGE, "standard input:34: quota x");
    assertThat(run("export").text()).doesNotContain("order");

    apply(file, "--yes").succeeded();
    assertThat(apply(run("export").text(), "--prune").succeeded().lines())
        .containsExactly("no changes");
    assertThat(
            cli.runWithInput(
                    ("\uFEFF" + file.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
                    "apply",
                    "-")
                .succeeded()
                .lines())
        .containsExactly("no changes");
    cli.runWithInput(file.getBytes(StandardCharsets.UTF_16), "apply", "-")
        .failedWith(ExitCode.USAGE, "is not UTF-8 text (line 1); save it as UTF-8");
    assertThat(
            apply(
                    file.replace("lease: 1m", "").replace("partitions: 3", "partitions: 4"),
                    "--yes -f json")
                .succeeded()
                .text())
        .contains("\"details\":[\"lease: 1m -> 30s\"]", "partitions: 3 -> 4");
    assertThat(run("export").text()).contains("partitions: 4").doesNotContain("lease");
  }

  @Test
  void createsAndDeletesExchangesAndBindings() {
    String binding = " logs --queue errors --argument level=error --present-header host";
    run("exchange create logs --type header").failedWith(ExitCode.USAGE, "type must be");
    run("exchange create logs --type headers").succeeded();
    assertThat(run("exchange create logs --type headers -f json").text())
        .contains("\"changed\":false");
    run("exchange create logs").failedWith(ExitCode.USAGE, "exists with another type");
    run("exchange bind" + binding).failedWith(ExitCode.NOT_FOUND, "no queue 'errors'");
    run("queue create errors").succeeded();
    run("exchange bind" + binding).succeeded();
    assertThat(run("exchange describe logs").text()).contains("level=error, host");

    run("exchange unbind" + binding).succeeded();
    run("exchange unbind" + binding).failedWith(ExitCode.NOT_FOUND, "no such binding");
    run("exchange delete logs --yes").succeeded();
    run("exchange delete logs --yes").failedWith(ExitCode.NOT_FOUND, "no exchange 'logs'");
  }
}
