package dev.funes.cli.diagnose;

import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.ConnectionOptions;
import dev.funes.cli.common.FormatOption;
import dev.funes.cli.common.GroupFinder;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.QueueSuggestions;
import dev.funes.cli.common.TopicFinder;
import dev.funes.client.Admin;
import dev.funes.client.Explanation;
import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes explain}. */
@Command(
    name = "explain",
    description = "Explain why a group, queue, topic or node lags or is unavailable.",
    subcommands = {
      ExplainCommand.OfGroup.class,
      ExplainCommand.OfQueue.class,
      ExplainCommand.OfTopic.class,
      ExplainCommand.OfNode.class
    },
    footer = {
      "%nThe exit code is 10 if there is a problem, and 0 if there are only warnings.",
      "%nExamples:",
      "  funes explain group shipping",
      "  funes explain queue jobs",
      "  funes explain topic orders",
      "  funes explain node 2"
    })
public final class ExplainCommand extends CommandGroup {

  @SuppressWarnings("NullAway.Init") // picocli sets the fields before call()
  abstract static class OfSubject implements Callable<Integer> {
    @Spec private CommandSpec spec;
    @Mixin private ConnectionOptions connection;
    @Mixin private FormatOption format;

    abstract Explanation explain(Admin admin);

    @Override
    public Integer call() {
      Explanation explanation;
      try (Admin admin = connection.admin()) {
        explanation = explain(admin);
      }
      PrintWriter out = spec.commandLine().getOut();
      switch (format.value()) {
        case JSON -> JsonOut.print(out, json -> ExplanationOutput.write(explanation, json));
        case TABLE -> ExplanationOutput.print(explanation, out);
      }
      return PrintedFinding.exitCode(explanation.severity());
    }
  }

  @Command(
      name = "group",
      description = "Explain why a consumer group lags.",
      footer = {
        "%nExamples:",
        "  funes explain group shipping",
        "  funes explain group shipping -f json | jq -r '.findings[].code'"
      })
  @SuppressWarnings("NullAway.Init") // picocli sets the field before call()
  static final class OfGroup extends OfSubject {
    @Parameters(paramLabel = "GROUP", description = "The consumer group.")
    private String group;

    @Override
    Explanation explain(Admin admin) {
      try {
        return admin.diagnostics().explainGroup(group);
      } catch (FunesException e) {
        throw GroupFinder.explain(admin, group, e);
      }
    }
  }

  @Command(
      name = "queue",
      description = "Explain why the records of a queue wait.",
      footer = {"%nExamples:", "  funes explain queue jobs"})
  @SuppressWarnings("NullAway.Init") // picocli sets the field before call()
  static final class OfQueue extends OfSubject {
    @Parameters(paramLabel = "QUEUE", description = "The queue.")
    private String queue;

    @Override
    Explanation explain(Admin admin) {
      try {
        return admin.diagnostics().explainQueue(queue);
      } catch (FunesException e) {
        throw QueueSuggestions.explain(admin, queue, e);
      }
    }
  }

  @Command(
      name = "topic",
      description = "Explain why a topic is unavailable or at risk.",
      footer = {"%nExamples:", "  funes explain topic orders"})
  @SuppressWarnings("NullAway.Init") // picocli sets the field before call()
  static final class OfTopic extends OfSubject {
    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic;

    @Override
    Explanation explain(Admin admin) {
      try {
        return admin.diagnostics().explainTopic(topic);
      } catch (FunesException e) {
        throw TopicFinder.explain(admin, topic, e);
      }
    }
  }

  @Command(
      name = "node",
      description = "Explain why a node is unreachable, slow or behind.",
      footer = {"%nExamples:", "  funes explain node 2"})
  static final class OfNode extends OfSubject {
    @Parameters(paramLabel = "ID", description = "The id of the node.")
    private int node;

    @Override
    Explanation explain(Admin admin) {
      return admin.diagnostics().explainNode(node);
    }
  }
}
