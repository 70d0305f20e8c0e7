package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

@Tag("slow")
class UsageTest {
  /** Building every command is slow, so the cases of {@code funes help} share one command line. */
  private static final CommandLine HELP = whole();

  @TempDir Path directory;

  private static Cli.Result run(String... args) {
    return Cli.runExactly(new byte[0], args);
  }

  private static CommandLine whole() {
    return FunesCommandLine.create(
        new String[0],
        new StandardStreams(InputStream.nullInputStream(), OutputStream.nullOutputStream()));
  }

  /** The words of every command, such as "topic create". */
  static Stream<List<String>> commands() {
    List<List<String>> found = new ArrayList<>();
    collect(whole(), List.of(), found);
    return found.stream();
  }

  private static void collect(CommandLine command, List<String> words, List<List<String>> found) {
    command
        .getSubcommands()
        .forEach((name, subcommand) -> {
          if (!name.equals(subcommand.getCommandName())) {
            return; // An alias.
          }
          List<String> all = new ArrayList<>(words);
          all.add(name);
          found.add(all);
          collect(subcommand, all, found);
        });
  }

  @Test
  void hasExactlyTheCommandsThatAreDocumented() {
    assertThat(commands().map(words -> String.join(" ", words)))
        .containsExactlyInAnyOrder(
            "dev",
            "server",
            "topic",
            "topic create",
            "topic list",
            "topic describe",
            "topic alter",
            "topic trim",
            "topic move",
            "topic fork",
            "topic restore",
            "topic delete",
            "produce",
            "consume",
            "request",
            "reply",
            "replay",
            "get",
            "sql",
            "group",
            "group list",
            "group describe",
            "group pause",
            "group resume",
            "group kick",
            "group delete",
            "offsets",
            "offsets show",
            "offsets commit",
            "offsets reset",
            "offsets undo",
            "offsets history",
            "offsets diff",
            "offsets bookmark",
            "offsets bookmarks",
            "offsets export",
            "offsets import",
            "offsets copy",
            "offsets at",
            "queue",
            "queue create",
            "queue alter",
            "queue list",
            "queue describe",
            "queue consume",
            "queue peek",
            "queue dead-letters",
            "queue redrive",
            "queue remove",
            "queue purge",
            "queue rewind",
            "queue delete",
            "exchange",
            "policy",
            "policy list",
            "policy set",
            "policy delete",
            "session",
            "session list",
            "session delete",
            "connection",
            "connection list",
            "connection close",
            "exchange list",
            "exchange describe",
            "exchange create",
            "exchange bind",
            "exchange unbind",
            "exchange remove",
            "exchange delete",
            "export",
            "apply",
            "schema",
            "schema register",
            "schema list",
            "schema get",
            "schema check",
            "schema compatibility",
            "schema mode",
            "schema delete",
            "transaction",
            "transaction list",
            "transaction describe",
            "transaction abort",
            "cluster",
            "cluster status",
            "cluster describe",
            "cluster add-node",
            "cluster remove-node",
            "cluster drain",
            "cluster replace-node",
            "cluster reconcile",
            "cluster balance",
            "cluster moves",
            "cluster add-raft-groups",
            "cluster scrub",
            "cluster transfer-leader",
            "cluster upgrade",
            "backup",
            "backup create",
            "backup list",
            "backup verify",
            "backup delete",
            "restore",
            "recover",
            "mirror",
            "mirror run",
            "mirror status",
            "mirror verify",
            "mirror promote",
            "tier",
            "tier namespaces",
            "top",
            "trace",
            "explain",
            "explain group",
            "explain queue",
            "explain topic",
            "explain node",
            "doctor",
            "user",
            "user create",
            "user passwd",
            "user list",
            "user key",
            "user key create",
            "user key list",
            "user key delete",
            "user delete",
            "acl",
            "acl add",
            "acl remove",
            "acl list",
            "acl test",
            "role",
            "role create",
            "role list",
            "role describe",
            "role delete",
            "role add-rule",
            "role remove-rule",
            "role add-member",
            "role remove-member",
            "route",
            "route list",
            "route take-over",
            "route delete",
            "quota",
            "quota set",
            "quota remove",
            "quota list",
            "login",
            "logout",
            "token",
            "profile",
            "profile set",
            "profile list",
            "profile show",
            "profile use",
            "profile remove",
            "security",
            "security init",
            "security issue",
            "perf",
            "perf produce",
            "perf consume",
            "perf e2e",
            "perf topics",
            "dump",
            "verify",
            "cache",
            "cache status",
            "cache rebuild",
            "version",
            "help",
            "generate-completion");
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHasHelpWithExamplesAndExitCodes(List<String> words) {
    List<String> args = new ArrayList<>(words);
    args.add("--help");

    Cli.Result help = run(args.toArray(String[]::new)).succeeded();

    assertThat(help.text()).contains("Usage: funes " + String.join(" ", words));
    assertThat(help.text()).contains("Examples:").contains("Exit codes:");
    assertThat(help.err()).isEmpty();
    String[] asCommand = Stream.concat(Stream.of("help"), words.stream()).toArray(String[]::new);
    StringWriter out = new StringWriter();
    assertThat(HELP.setOut(new PrintWriter(out)).execute(asCommand)).isZero();
    assertThat(out).hasToString(help.text());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "toppic list | unknown command 'toppic'; did you mean 'topic'?",
        "topic creat x | unknown command 'creat'; did you mean 'create'?",
        "topic | missing command: use create, list, describe, alter, trim, move, fork, restore, delete",
        "help toppic | unknown command 'toppic'; did you mean 'topic'?",
        "help topic creat | unknown command 'creat'; did you mean 'create'?",
        "-s localhost:1 dev --nodes 0 | --server is for client commands",
        "consume t -p , | name at least one partition",
        "topic create | missing TOPIC",
        "topic create t -p many | --partitions: 'many' is not a whole number",
        "topic create t --retention soon | 'soon' is not a duration",
        "topic create t --retention-bytes big | 'big' is not a size",
        "topic alter t | nothing to change",
        "topic list -f xml | --format: 'xml' is not one of table, json",
        "topic list extra | unexpected argument 'extra'",
        "topic list --timeout 0s | --timeout: must be greater than 0",
        "topic create t -p 3000000000 | is too large: the limit is 2147483647",
        "consume t --partiton=1 | unknown option '--partiton'; did you mean '--partition'?",
        "consume t -n | --count needs a value: N",
        "consume t --key a --key b | --key is given more than once",
        "consume --pattern *-eu | --pattern: '*-eu' is not a valid regular expression",
        "topic list --server :x | --server",
        "consume | missing topic: name one or more topics, or use --pattern",
        "consume t --bad | unknown option '--bad'",
        "consume t --filter true --key k | mutually exclusive",
        "replay t --into u --dry-run | --dry-run and --yes require --group",
        "replay | missing TOPIC",
        "produce t v --transaction --atomic | cannot be combined with --atomic",
        "produce t v --transaction-timeout 25h | must be between 1ms and 24h",
        "produce t v --transaction-timeout 0s | must be between 1ms and 24h",
        "transaction list --state hung | 'hung' is not one of empty, open",
        "queue redrve q | unknown command 'redrve'; did you mean 'redrive'?",
        "queue peek q -n 0 | -n must be at least 1",
        "queue peek q --from 7 | --from: '7' is not PARTITION:OFFSET",
        "trace t | exactly one of --key, --id, --trace-id, --header and --offset",
        "trace t --key a --id b | exactly one of",
        "trace t -H a | is not NAME=VALUE",
        "trace t --key a --since soon | --since: 'soon' is not a valid time",
        "trace t --offset 1 --since @-1h | --since cannot be combined with --offset",
        "trace t --key a --scan-limit 0 | --scan-limit must be greater than 0",
        "queue alter q | nothing to change",
        "queue create q --max-deliveries often | 'often' is not a whole number or 'unlimited'",
        "queue create q --dead-letters queue: | is not keep, discard, queue:NAME or exchange:NAME",
        "queue alter q --dead-letter-routing-key k | requires --dead-letters exchange:NAME",
        "queue alter q --dead-letter-routing-key k --no-dead-letter-routing-key | not both",
        "queue consume q --concurrency 2 | --concurrency requires --exec",
        "queue consume q --exec= | --exec: the command is empty",
        "queue consume q --exec cat -f json | --format cannot be combined with --exec",
        "queue consume q --prefetch 0 | prefetch: 0 is not between 1 and 150000",
        "queue redrive q 17 | '17' is not PARTITION:OFFSET",
        "queue redrive q --discard | discarding dead letters requires --yes",
        "queue purge q | purging a queue requires --yes",
        "queue rewind q --to start | rewinding a queue requires --yes",
        "queue rewind q --to end --yes | 'funes queue purge' skips to the end",
        "queue delete q | deleting a queue requires --yes",
        "produce t v --delay 366d | --delay must be at most 365d",
        "produce t v --priority 256 | --priority must be 0 to 255",
        "queue create q --overflow unknown | is not drop-head, reject or reject-and-dead-letter",
        "produce t v --delay 1h --ttl 1m | --ttl must be greater than --delay",
        "transaction abort x --number 0 | --number must be at least 1",
        "replay t --into a --group b | mutually exclusive",
        "replay t --speed quick | 'quick' is not a speed",
        "replay t --to tomorrow | --to: 'tomorrow' is not a position in a log",
        "replay t --id x | --id requires --into",
        "consume t -o middle | 'middle' is not a position in a log",
        "consume t -f jsn | 'jsn' is not a valid format",
        "consume t -n -1 | -n must be at least 0, was -1",
        "consume t -o 1 --tail 1 | -o or --tail",
        "produce t -f xml | -",
        "produce t v --file f | not both",
        "produce t v -H novalue | 'novalue' is not NAME=VALUE",
        "produce t v --compression rar | expected one of none, gzip, snappy, lz4, zstd",
        "produce t -f json -K : | -K cannot be used with -f json",
        "offsets reset g | missing one of --to, --shift-by, --by-duration",
        "offsets reset g --to start --shift-by 1 | mutually exclusive",
        "offsets reset g --to yesterday | 'yesterday' is not a position in a log",
        "offsets reset g --to -5 | --shift-by -5",
        "offsets reset g --to start --yes --dry-run | --yes and --dry-run are mutually exclusive",
        "offsets reset g --to start --by-duration 1h | mutually exclusive",
        "offsets reset g --by-duration soon | 'soon' is not a duration",
        "offsets reset g --to start --topic t:x | 't:x' is not TOPIC or TOPIC:PARTITION",
        "offsets undo | missing GROUP",
        "offsets history g -n 0 | --count must be at least 1, was 0",
        "offsets history g --before -1 | --before must be at least 0, was -1",
        "offsets diff g | missing A",
        "offsets diff g yesterday | 'yesterday' is not a point in the history",
        "offsets export g --at yesterday | 'yesterday' is not a point in the history",
        "offsets copy g | missing TO",
        "offsets at 17 t | '17' is an offset, not a time",
        "offsets at @-1h | missing TOPIC[:P,...]",
        "offsets commit g t/x=1 | 't/x=1' is not TOPIC/PARTITION=OFFSET",
        "offsets commit g t/0=-1 | 't/0=-1' is not TOPIC/PARTITION=OFFSET",
        "perf | missing command: use produce, consume, e2e, topics",
        "perf produce --records 5 --duration 1s | use --records or --duration, not both",
        "perf produce --records 0 | --records must be at least 1, was 0",
        "perf produce --duration 0s | --duration must be greater than 0",
        "perf produce --duration soon | 'soon' is not a duration",
        "perf produce --rate -1 | --rate must be at least 0, was -1",
        "perf produce --clients 0 | --clients: 0 is not between 1 and 1000",
        "perf produce --partitions 0 | --partitions must be at least 1, was 0",
        "perf produce --interval 1ms | --interval must be at least 100ms",
        "perf produce --record-size 0 | --record-size: 0 is not between 1 and",
        "perf produce --record-size 33MiB | --record-size: 34603008 is not between 1 and",
        "perf produce --record-size big | 'big' is not a size",
        "perf produce --record-size 1KiB --payload-file f | --payload-file or --record-size, not both",
        "perf produce --keys -1 | --keys: -1 is not between 0 and",
        "perf produce --compression rar | expected one of none, gzip, snappy, lz4, zstd",
        "perf produce --batch-size 1 | --batch-size: 1 is not between",
        "perf produce --plot - -f json | both write to standard output",
        "perf produce --plot /nowhere/p.svg | --plot: not a file in an existing directory",
        "perf produce --hist /nowhere/h | --hist: not a file in an existing directory",
        "perf e2e --rate 5 --one-at-a-time | not both",
        "perf e2e --one-at-a-time --clients 2 | --one-at-a-time requires a single client",
        "perf consume --from middle | 'middle' is not a position in a log",
        "perf consume --rate 5 | unknown option '--rate'",
        "perf topics --topics 0 | --topics must be at least 1, was 0",
        "dev --nodes 0 | --nodes: 0 is not between",
        "dev --nodes 8 | --nodes: 8 is not between 1 and 7",
        "dev --bind 127.0.0.1:7070 | --bind: '127.0.0.1:7070' is not a host name",
        "dev --advertised-host 0.0.0.0 | clients cannot connect to 0.0.0.0",
        "dev --advertised-port 65534 | --advertised-port: 65534 is not between 1 and 65533",
        "server --node 1 | --config",
      })
  void refusesWrongUseInOneLineAndBeforeItAsksTheCluster(String line, String message) {
    Cli.Result result = run(line.split(" "));

    result.failedWith(ExitCode.USAGE, message.equals("-") ? "" : message);
    assertThat(result.out()).isEmpty();
  }

  @Test
  void printsUsageWithoutArguments() {
    Cli.Result result = run();

    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains("produce", "consume", "topic", "cluster");
  }

  @Test
  void everyCommandThatNeedsConfirmationHasADryRun() {
    assertThat(commands())
        .allSatisfy(words -> {
          CommandLine command = HELP;
          for (String word : words) {
            command = command.getSubcommands().get(word);
          }
          var options = command.getCommandSpec().optionsMap();
          assertThat(options.containsKey("--yes") && !options.containsKey("--dry-run"))
              .as("%s", words)
              .isFalse();
        });
  }

  @Test
  void helpHasACommandsOwnOptionsAndOneLineForTheConnection() {
    assertThat(run("help", "get").text())
        .containsSubsequence("--at=", "--help", "Connection: --server")
        .doesNotContain("--tls-ca");
    assertThat(run("--help").text()).contains("--tls-ca", "interrupted by Ctrl-C");
  }

  @Test
  void printsItsVersion() {
    assertThat(run("--version").succeeded().text()).startsWith("funes ");
    assertThat(run("version").succeeded().text())
        .isEqualTo(
            run("--version").text()
                + "commit "
                + Cli.builtCommit("unknown")
                + "\nfeature level 19\n");
  }

  @Test
  void completionKnowsTheCommandsAndOptions() {
    assertThat(run("generate-completion").succeeded().text())
        .contains(
            "produce",
            "--wait-healthy",
            "--dry-run",
            "--one-at-a-time",
            "_picocli_funes_topic_ls",
            "_picocli_funes_help");
  }

  @Test
  void missingFilesAreNotFound() {
    run("verify", "/", "--digest-every", "0").failedWith(ExitCode.USAGE, "--digest-every");
    run("verify", "/nowhere/at/all").failedWith(ExitCode.NOT_FOUND, "/nowhere/at/all");
    run("dump", "/nowhere/at/all").failedWith(ExitCode.NOT_FOUND, "/nowhere/at/all");
    run("server", "--config", "/nowhere.yaml", "--node", "1")
        .failedWith(ExitCode.NOT_FOUND, "/nowhere.yaml");
    run("perf", "produce", "--payload-file", "/nowhere.txt")
        .failedWith(ExitCode.NOT_FOUND, "/nowhere.txt");
    run("perf", "produce", "--compare", "/nowhere.json")
        .failedWith(ExitCode.NOT_FOUND, "/nowhere.json");
    run("perf", "topics", "--pid", "999999999").failedWith(ExitCode.NOT_FOUND, "999999999");
    run("produce", "t", "--file", "/nowhere.txt").failedWith(ExitCode.NOT_FOUND, "/nowhere.txt");
  }

  @Test
  void aNodeThatCannotStartSaysWhyInOneLine() throws IOException {
    Path config = directory.resolve("cluster.yaml");
    Files.writeString(
        config,
        """
        cluster: c
        data: %s
        nodes:
          - {id: 1, host: 127.0.0.1, port: 7070, raft-port: 7080}
        """
            .formatted(directory.resolve("data")));

    run("server", "--config", config.toString(), "--node", "2")
        .failedWith(ExitCode.FAILED, "no node with id 2");
    Files.writeString(config, "clutser: c\n");
    run("server", "--config", config.toString(), "--node", "1")
        .failedWith(ExitCode.FAILED, "cluster.yaml");
  }

  @Test
  void namesTheAddressesThatItTriedInVain() {
    run("topic", "list", "--server", "127.0.0.1:1,localhost:2", "--timeout", "4s")
        .failedWith(ExitCode.UNREACHABLE, "127.0.0.1:1")
        .failedWith(ExitCode.UNREACHABLE, "localhost:2");
  }

  @Test
  void printsTheStackTraceOnlyWhenAskedTo() {
    Cli.Result result = run("verify", "/nowhere/at/all", "--verbose");

    assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    assertThat(result.err()).contains("\tat dev.funes.cli");
  }
}
