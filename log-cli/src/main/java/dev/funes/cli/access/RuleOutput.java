package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.console.JsonOut;
import dev.funes.cli.console.OutputFormat;
import dev.funes.cli.console.Table;
import dev.funes.client.AccessRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Prints access rules. */
final class RuleOutput {
  private RuleOutput() {}

  static void print(CommandSpec spec, OutputFormat format, List<AccessRule> rules) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> rules.forEach(rule -> JsonOut.print(out, json -> write(rule, json)));
      case TABLE -> {
        Table table =
            new Table("PRINCIPAL", "EFFECT", "OPERATION", "TYPE", "NAME", "PATTERN", "HOST");
        for (AccessRule rule : rules) {
          table.row(
              rule.principal(),
              Words.of(rule.effect()),
              Words.of(rule.operation()),
              Words.of(rule.resourceType()),
              rule.resourceName(),
              Words.of(rule.pattern()),
              rule.host());
        }
        table.print(out);
      }
    }
  }

  static void write(AccessRule rule, JsonGenerator json) throws IOException {
    json.writeStringField("principal", rule.principal());
    json.writeStringField("effect", Words.of(rule.effect()));
    json.writeStringField("operation", Words.of(rule.operation()));
    json.writeStringField("resourceType", Words.of(rule.resourceType()));
    json.writeStringField("resourceName", rule.resourceName());
    json.writeStringField("pattern", Words.of(rule.pattern()));
    json.writeStringField("host", rule.host());
  }
}
