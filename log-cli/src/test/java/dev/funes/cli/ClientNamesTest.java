package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cli.common.ExitCode;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands take virtual hosts and the names that AMQP clients use. */
@Tag("cluster")
class ClientNamesTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static Cli.Result run(String line) {
    return new Cli(CLUSTER.addresses()).run(line.split(" ", -1));
  }

  private static String text(String line) {
    return run(line).succeeded().text();
  }

  private static Cli.Result apply(String file) {
    return new Cli(CLUSTER.addresses()).runWithInput(file.getBytes(UTF_8), "apply", "-", "--yes");
  }

  @Test
  void commandsReachOnlyTheQueueOfTheirVirtualHost() {
    apply("queues: [{name: 'A:b', vhost: shop}, {name: 'A:b', amqp: {durable: true}}]").succeeded();
    text("produce A:b -k k in-default");
    text("produce A:b -k k in-shop --vhost shop");

    for (String read :
        List.of(
            "queue peek A:b",
            "trace A:b -k k",
            "replay A:b --from start",
            "consume A:b -o start -n 1",
            "queue consume A:b -n 1")) {
      assertThat(text(read + " --vhost shop")).as(read).contains("in-shop");
    }
    assertThat(text("queue list --vhost shop")).hasLineCount(2).contains("A:b (vhost shop)");
    for (String command :
        List.of(
            "queue describe A:b",
            "queue dead-letters A:b",
            "queue redrive A:b",
            "explain queue A:b",
            "queue alter A:b --lease 1m",
            "queue rewind A:b --to start --yes",
            "queue purge A:b --yes",
            "topic describe A:b",
            "offsets commit g A:b/0=1",
            "offsets reset g --yes --to start --topic A:b:0",
            "topic fork A:b forked",
            "topic trim A:b --to end --yes",
            "queue delete A:b --yes")) {
      text(command + " --vhost shop");
    }
    run("queue peek A:b --vhost shop")
        .failedWith(ExitCode.NOT_FOUND, "queue 'A:b' in virtual host 'shop' does not exist");
    run("trace A:b -k k --vhost shop").failedWith(ExitCode.NOT_FOUND, "use --vhost with: /");
    assertThat(text("queue peek A:b")).contains("in-default");
  }

  @Test
  void exchangesAndDeadLetterTargetsAreInTheSameVirtualHost() {
    text("exchange create dlx --type fanout");
    for (String command :
        List.of(
            "exchange create dlx --type fanout",
            "queue create parked",
            "exchange bind dlx --queue parked",
            "queue create work --max-length 0 --dead-letters queue:parked",
            "produce work first")) {
      text(command + " --vhost eu");
    }
    assertThat(text("queue consume parked -n 1 --vhost eu")).contains("first");
    text("queue alter " + ResourceNames.queue("eu", "work") + " --dead-letters exchange:dlx");
    text("produce work second --vhost eu");

    assertThat(text("consume exchange.dlx -o start -n 1 --vhost eu")).contains("second");
    assertThat(text("trace dlx -o 0 --vhost eu")).contains("second");
    assertThat(text("exchange list --vhost eu")).hasLineCount(2);
  }

  @Test
  void accessRulesGetTheStoredNames() {
    text("acl add ann --operation read --queue jobs --vhost us");
    apply("access-rules: [{principal: ann, allow: [write], topic: exchange.in, vhost: us}]")
        .succeeded();

    text("acl test ann read --queue jobs --vhost us");
    text("acl test ann read --topic " + ResourceNames.queue("us", "jobs"));
    text("acl test ann write --topic " + ResourceNames.exchangeTopic("us", "in"));
    assertThat(run("acl test ann read --queue jobs").exitCode()).isEqualTo(ExitCode.NOT_ALLOWED);
    run("acl add ann --deny --operation read --topic * --vhost us")
        .failedWith(ExitCode.USAGE, "--vhost cannot");
    assertThat(apply("access-rules: [{principal: ann, deny: [read], topic: '*', vhost: us}]").err())
        .contains("requires the name of one topic");
  }

  @Test
  void theTopicListCanHideStorage() {
    text("topic create exchange.rates -p 1");
    text("queue create reader --topic exchange.rates");
    text("queue create stored-queue");
    text("exchange create stored-exchange --type fanout");

    assertThat(text("topic list")).contains("stored-queue", "stored-exchange");
    assertThat(text("topic list --hide-storage"))
        .contains("exchange.rates")
        .doesNotContain("stored-");
  }

  @Test
  void aVirtualHostIsNeverIgnored() {
    run("offsets reset g --yes --to start --vhost us")
        .failedWith(ExitCode.USAGE, "--vhost requires");
    run("queue peek q --vhost " + "v".repeat(256)).failedWith(ExitCode.USAGE, "1 to 255 bytes");
    run("queue create a:b").failedWith(ExitCode.USAGE, "name must consist");
  }
}
