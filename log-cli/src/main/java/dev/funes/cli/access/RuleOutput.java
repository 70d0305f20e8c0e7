package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.AccessRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/** Prints access rules. */
final class RuleOutput {
  private RuleOutput() {}

  static void print(CommandSpec spec, OutputFormat format, List<AccessRule> rules) {
    print(spec, format, "principal", AccessRule::principal, rules);
  }

  /** Shows the role in place of the principal. */
  static void printOfRole(
      CommandSpec spec, OutputFormat format, String role, List<AccessRule> rules) {
    print(spec, format, "role", _ -> role, rules);
  }

  private static void print(
      CommandSpec spec,
      OutputFormat format,
      String ownerField,
      Function<AccessRule, String> owner,
      List<AccessRule> rules) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> {
        for (AccessRule rule : rules) {
          JsonOut.print(
              out,
              json -> {
                json.writeStringField(ownerField, owner.apply(rule));
                writeWithoutPrincipal(rule, json);
              });
        }
      }
      case TABLE -> {
        TextTable table =
            new TextTable(
                ownerField.toUpperCase(Locale.ROOT),
                "EFFECT",
                "OPERATION",
                "TYPE",
                "NAME",
                "PATTERN",
                "HOST");
        for (AccessRule rule : rules) {
          table.row(
              owner.apply(rule),
              AccessSyntax.of(rule.effect()),
              AccessSyntax.of(rule.operation()),
              AccessSyntax.of(rule.resourceType()),
              rule.resourceName(),
              AccessSyntax.of(rule.pattern()),
              rule.host());
        }
        table.print(out);
      }
    }
  }

  static void write(AccessRule rule, JsonGenerator json) throws IOException {
    json.writeStringField("principal", rule.principal());
    writeWithoutPrincipal(rule, json);
  }

  static void writeWithoutPrincipal(AccessRule rule, JsonGenerator json) throws IOException {
    json.writeStringField("effect", AccessSyntax.of(rule.effect()));
    json.writeStringField("operation", AccessSyntax.of(rule.operation()));
    json.writeStringField("resourceType", AccessSyntax.of(rule.resourceType()));
    json.writeStringField("resourceName", rule.resourceName());
    json.writeStringField("pattern", AccessSyntax.of(rule.pattern()));
    json.writeStringField("host", rule.host());
  }
}
