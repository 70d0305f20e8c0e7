package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.StandardStreams;
import dev.funes.server.testing.FunesCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import picocli.CommandLine;

/** Blocks commands until they say what they are waiting for, and then removes the cause. */
@Tag("slow")
class WaitMessagesTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** A command on a thread of its own. */
  private record Running(
      ByteArrayOutputStream out, StringWriter err, CompletableFuture<Integer> exitCode) {
    static Running start(String line) {
      String[] args = ("-s " + CLUSTER.addresses() + " --timeout 2m " + line).split(" ");
      Running running =
          new Running(new ByteArrayOutputStream(), new StringWriter(), new CompletableFuture<>());
      CommandLine command =
          FunesCommandLine.create(
              args, new StandardStreams(InputStream.nullInputStream(), running.out));
      command.setErr(new PrintWriter(running.err, true));
      Thread.ofPlatform().daemon().start(() -> running.exitCode.complete(command.execute(args)));
      return running;
    }

    void awaitMessage(String what) {
      await()
          .atMost(LIMIT)
          .untilAsserted(() -> assertThat(err.toString()).contains("waiting for " + what));
    }

    void awaitOutput(String text) {
      await().atMost(LIMIT).untilAsserted(() -> assertThat(out.toString(UTF_8)).isEqualTo(text));
    }

    void awaitExit(int code) {
      assertThat(exitCode).succeedsWithin(LIMIT).as("stderr: %s", err).isEqualTo(code);
    }
  }

  private static void run(String line) {
    Running.start(line).awaitExit(ExitCode.OK);
  }

  @Test
  void namesTheAddressThatDoesNotCompleteAConnection() throws IOException {
    Running list;
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"))) {
      String address = "127.0.0.1:" + silent.getLocalPort();
      list = Running.start("topic list -s " + address);

      list.awaitMessage("a connection to " + address);
    }

    list.awaitExit(ExitCode.UNREACHABLE);
    list.awaitOutput("");
  }

  @Test
  void rejectsAnInvalidHostInsteadOfConnecting() {
    new Cli("a b")
        .run("topic", "list")
        .failedWith(
            ExitCode.USAGE, "server: 'a b' does not contain a valid host name or IP address");
  }

  @Test
  void namesRepliesAndAssignmentsButNotAnIdleTopic() {
    run("topic create idle -p 1");
    run("topic create questions -p 1");
    run("produce idle first");
    Running follower = Running.start("consume idle -n 2");
    Running member = Running.start("consume idle -n 2 -g idlers");
    follower.awaitOutput("first\n");
    member.awaitOutput("first\n");
    String saidBefore = follower.err().toString() + member.err();
    Running request = Running.start("request questions hello");
    Running unassigned = Running.start("consume --pattern later -g early -n 1");

    request.awaitMessage("a reply to the request on topic 'questions'");
    unassigned.awaitMessage("the consumer group to assign partitions");

    assertThat(follower.err().toString() + member.err()).isEqualTo(saidBefore);
    run("reply questions --exec cat -n 1");
    request.awaitOutput("hello\n");
    run("topic create later -p 1");
    run("produce later arrived");
    unassigned.awaitOutput("arrived\n");
    run("produce idle second");
    for (Running each : new Running[] {follower, member, request, unassigned}) {
      each.awaitExit(ExitCode.OK);
    }
  }
}
