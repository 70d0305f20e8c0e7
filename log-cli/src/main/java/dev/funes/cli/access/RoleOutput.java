package dev.funes.cli.access;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.common.TextTable;
import dev.funes.client.AccessRule;
import dev.funes.client.Role;
import dev.funes.client.RoleMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Prints roles and their members. */
final class RoleOutput {
  private RoleOutput() {}

  static void list(CommandSpec spec, OutputFormat format, List<Role> roles) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> roles.forEach(role -> JsonOut.print(out, json -> write(role, json)));
      case TABLE -> {
        TextTable table = new TextTable("ROLE", "RULES", "USERS", "TOKEN-GROUPS");
        for (Role role : roles) {
          table.row(
              role.name(),
              Integer.toString(role.rules().size()),
              Integer.toString(names(role, RoleMember.Kind.USER).size()),
              Integer.toString(names(role, RoleMember.Kind.TOKEN_GROUP).size()));
        }
        table.print(out);
      }
    }
  }

  static void describe(CommandSpec spec, OutputFormat format, Role role) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> JsonOut.print(out, json -> write(role, json));
      case TABLE -> {
        if (role.members().isEmpty()) {
          out.println("no members");
        } else {
          members(spec, format, role.name(), role.members());
        }
        out.println();
        if (role.rules().isEmpty()) {
          out.println("no access rules");
        } else {
          RuleOutput.printOfRole(spec, format, role.name(), role.rules());
        }
      }
    }
  }

  static void members(
      CommandSpec spec, OutputFormat format, String role, List<RoleMember> members) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> {
        for (RoleMember member : members) {
          JsonOut.print(
              out,
              json -> {
                json.writeStringField("role", role);
                json.writeStringField("kind", AccessSyntax.of(member.kind()));
                json.writeStringField("name", member.name());
              });
        }
      }
      case TABLE -> {
        TextTable table = new TextTable("ROLE", "KIND", "MEMBER");
        members.forEach(member -> table.row(role, AccessSyntax.of(member.kind()), member.name()));
        table.print(out);
      }
    }
  }

  /** Reports that a role was created or deleted. */
  static void done(CommandSpec spec, OutputFormat format, String verb, String role) {
    PrintWriter out = spec.commandLine().getOut();
    switch (format) {
      case JSON -> JsonOut.print(out, json -> json.writeStringField("name", role));
      case TABLE -> out.println(verb + " role " + role);
    }
  }

  private static void write(Role role, JsonGenerator json) throws IOException {
    json.writeStringField("name", role.name());
    writeNames("users", names(role, RoleMember.Kind.USER), json);
    writeNames("tokenGroups", names(role, RoleMember.Kind.TOKEN_GROUP), json);
    json.writeArrayFieldStart("rules");
    for (AccessRule rule : role.rules()) {
      json.writeStartObject();
      RuleOutput.writeWithoutPrincipal(rule, json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void writeNames(String field, List<String> names, JsonGenerator json)
      throws IOException {
    json.writeArrayFieldStart(field);
    for (String name : names) {
      json.writeString(name);
    }
    json.writeEndArray();
  }

  private static List<String> names(Role role, RoleMember.Kind kind) {
    return role.members().stream()
        .filter(member -> member.kind() == kind)
        .map(RoleMember::name)
        .toList();
  }
}
