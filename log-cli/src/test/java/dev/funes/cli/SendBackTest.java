package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * {@code funes queue redrive} for dead letters that were forwarded. A queue of length 0 makes them.
 */
@Tag("cluster")
class SendBackTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1));
  }

  private static String text(String line) {
    return run(line).succeeded().text();
  }

  private static void awaitReady(String queue, int count) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() ->
            assertThat(text("queue list -f json --topic " + queue))
                .contains("\"ready\":" + count + ",", "\"leased\":0,"));
  }

  @Test
  void onlyTheSelectedOnesLeaveASharedDeadLetterQueue() {
    text("exchange create dlx --type fanout --vhost v");
    text("queue create parked --max-deliveries 1 --dead-letters discard --vhost v");
    text("exchange bind dlx --queue parked --vhost v");
    text("produce parked stranger --vhost v");
    text("queue create a --max-length 0 --dead-letters exchange:dlx --vhost v");
    text("queue create b --max-length 0 --dead-letters exchange:dlx --vhost v");
    text("produce a -k key -H h=kept a1 a2 --vhost v");
    awaitReady("parked --vhost v", 3);
    text("produce b b1 --vhost v");
    awaitReady("parked --vhost v", 4);
    text("queue alter a --max-length unlimited --vhost v");
    text("queue alter b --max-length unlimited --vhost v");
    assertThat(run("explain queue parked --vhost v -f json").text())
        .contains("--to-source")
        .doesNotContain("delete");

    assertThat(text("queue redrive b --from parked --vhost v")).contains("redrove 1 ");
    assertThat(text("queue redrive parked --to-source 0:2 --vhost v")).contains("redrove 1 ");
    assertThat(text("queue redrive parked --to-source --vhost v")).contains("redrove 1 ");

    assertThat(text("queue peek a -f json --vhost v"))
        .hasLineCount(2)
        .containsSubsequence("\"a2\"", "\"a1\"")
        .contains("\"key\":\"key\"", "kept")
        .doesNotContain("funes-death");
    assertThat(text("queue peek b -f json --vhost v")).hasLineCount(1).contains("\"b1\"");
    assertThat(text("queue peek parked -f json --vhost v"))
        .hasLineCount(1)
        .contains("stranger", "\"deliveryCount\":0");
    assertThat(run("queue redrive parked --to-source 0:0 --vhost v").exitCode())
        .isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void aMessageReturnsWithTheRouteThatItHad() {
    text("queue create lost");
    text("exchange bind amq.direct --queue lost --routing-key dead");
    text(
        "queue create paid --max-length 0 --dead-letters exchange:amq.direct --dead-letter-routing-key dead");
    text("produce paid -H funes-exchange=events -H funes-routing-key=order.paid 1");
    awaitReady("lost", 1);
    text("queue alter paid --max-length unlimited");

    text("queue redrive lost --to-source");

    assertThat(text("queue consume paid -n 1 -f %h"))
        .isEqualTo("funes-exchange=events,funes-routing-key=order.paid");
  }

  @Test
  void thoseThatDieAgainAreSentBackOnce() {
    text("queue create graves -p 3");
    text("queue create poison --max-length 0 --dead-letters queue:graves");
    new Cli(CLUSTER.addresses())
        .runWithInput("x\n".repeat(2_000).getBytes(UTF_8), "produce", "poison")
        .succeeded();
    awaitReady("graves", 2_000);

    assertThat(text("queue redrive graves --to-source")).contains("redrove 2,000 ");
    awaitReady("graves", 2_000);
  }

  @Test
  void whatCannotBeSentBackStaysAndFailsTheCommand() {
    text("queue create failed");
    text("queue create work --max-length 0 --dead-letters queue:failed");
    text("produce work 1 2 3");
    awaitReady("failed", 3);

    text("queue alter work --max-length 1 --overflow reject");
    fails("queue redrive failed --to-source", "0:1 stays");
    awaitReady("failed", 2);
    text("queue alter work --max-length unlimited --dead-letters keep");
    fails("queue redrive failed --to-source", "does not forward to this queue");
    text("queue create audit --topic work");
    fails("queue redrive work --from failed", "shares its topic");
    text("produce failed --delay 1h later");
    fails("queue redrive work --from failed --allow-shared-topic", "cannot be leased now");

    assertThat(run("queue consume work -n 3").succeeded().lines()).containsExactly("1", "2", "3");
  }

  private static void fails(String command, String message) {
    Cli.Result result = run(command);
    assertThat(result.err()).contains(message);
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
  }
}
