package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.Hints;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.Terminal;
import dev.funes.cli.common.TextTable;
import dev.funes.cli.common.WaitReason;
import dev.funes.cli.format.SizeFormat;
import dev.funes.client.Admin;
import dev.funes.client.FunesException;
import dev.funes.client.NodeDescription;
import dev.funes.client.NodeScrub;
import dev.funes.client.ScrubStart;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "scrub",
    description = {
      "Check all segments for corruption now, and repair them from other replicas.",
      "The command waits until the scrub finishes. If you interrupt it, the scrub"
          + " continues on the nodes. It exits with code 10 if any corruption could not be"
          + " repaired."
    },
    footer = {
      "%nExamples:",
      "  funes cluster scrub",
      "  funes cluster scrub --node 2 --no-wait && funes cluster describe"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
final class ScrubCommand implements Callable<Integer> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Option(
      names = "--node",
      paramLabel = "ID",
      description = "Scrub only this node. Default: all nodes.")
  private int node;

  @Option(names = "--no-wait", description = "Exit as soon as the scrub has started.")
  private boolean noWait;

  @Mixin private FormatOption format;

  @Override
  public Integer call() throws InterruptedException {
    if (spec.commandLine().getParseResult().hasMatchedOption("--node") && node < 1) {
      throw new CommandFailure(ExitCode.USAGE, "--node must be 1 or more, was " + node);
    }
    PrintWriter err = spec.commandLine().getErr();
    try (Admin admin = connection.admin();
        WaitReason wait = WaitReason.open(connection.waiting())) {
      Map<Integer, NodeScrub> before = scrubs(admin);
      ScrubStart started = admin.startScrub(node);
      wait.on("nodes " + started.nodes() + " to finish the scrub");
      Map<Integer, NodeScrub> after;
      try {
        after = noWait ? before : await(admin, started, err);
      } catch (FunesException e) {
        throw CommandFailures.afterStart("the scrub", "funes cluster describe", e);
      }
      wait.over();
      print(started, before, after);
      if (!started.unreachable().isEmpty()) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE, "these nodes are unreachable: " + started.unreachable());
      }
      boolean left = after.values().stream().anyMatch(each -> each.damagedSegments() > 0);
      if (left || noWait) {
        Hints.say(spec, "funes cluster describe");
      }
      return left && !noWait ? ExitCode.UNHEALTHY : ExitCode.OK;
    }
  }

  /** Returns the scrub status of each reachable node. */
  private static Map<Integer, NodeScrub> scrubs(Admin admin) {
    Map<Integer, NodeScrub> scrubs = new TreeMap<>();
    for (NodeDescription each : admin.describeCluster().nodes()) {
      if (each.reachable()) {
        scrubs.put(each.address().nodeId(), each.scrub());
      }
    }
    return scrubs;
  }

  private Map<Integer, NodeScrub> await(Admin admin, ScrubStart started, PrintWriter err)
      throws InterruptedException {
    long timeoutNanos = connection.timeout(ConnectionOptions.DEFAULT_TIMEOUT).toNanos();
    long lastResponseNanos = System.nanoTime();
    while (true) {
      Thread.sleep(POLL_INTERVAL);
      Map<Integer, NodeScrub> now = scrubs(admin);
      now.keySet().retainAll(started.nodes());
      if (now.size() == started.nodes().size()) {
        lastResponseNanos = System.nanoTime();
        if (now.values().stream().noneMatch(NodeScrub::running)) {
          return now;
        }
      } else if (System.nanoTime() - lastResponseNanos > timeoutNanos) {
        throw new CommandFailure(
            ExitCode.UNREACHABLE, "a node stopped responding during the scrub");
      }
      if (Terminal.onStandardError()) {
        now.forEach((id, scrub) ->
            err.println(
                "node %d: %s of %s"
                    .formatted(
                        id,
                        SizeFormat.print(scrub.passDoneBytes()),
                        SizeFormat.print(scrub.passTotalBytes()))));
        err.flush();
      }
    }
  }

  private void print(
      ScrubStart started, Map<Integer, NodeScrub> before, Map<Integer, NodeScrub> after) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format.value()) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                json.writeArrayFieldStart("nodes");
                for (int id : started.nodes()) {
                  json.writeStartObject();
                  json.writeNumberField("node", id);
                  NodeScrub scrub = after.get(id);
                  if (scrub != null) {
                    ClusterJson.writeScrub(scrub, json);
                  }
                  json.writeEndObject();
                }
                json.writeEndArray();
              });
      case TABLE -> {
        if (noWait) {
          out.println("started the scrub on nodes " + started.nodes());
          out.flush();
        } else {
          table(started, before, after).print(out);
        }
      }
    }
  }

  private static TextTable table(
      ScrubStart started, Map<Integer, NodeScrub> before, Map<Integer, NodeScrub> after) {
    TextTable table = new TextTable("NODE", "READ", "DAMAGED", "REPAIRED", "SEGMENTS LEFT DAMAGED");
    for (int id : started.nodes()) {
      NodeScrub then = before.get(id);
      NodeScrub now = after.get(id);
      if (now != null) {
        table.row(
            id,
            SizeFormat.print(now.passDoneBytes()),
            Math.max(0, now.corruptBatches() - (then == null ? 0 : then.corruptBatches())),
            Math.max(0, now.repairedBatches() - (then == null ? 0 : then.repairedBatches())),
            now.damagedSegments());
      }
    }
    return table;
  }
}
