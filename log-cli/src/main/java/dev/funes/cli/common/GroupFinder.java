package dev.funes.cli.common;

import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.GroupInfo;
import dev.funes.client.GroupMember;
import java.util.List;

/** Adds hints and name suggestions to errors about a consumer group or its members. */
public final class GroupFinder {
  private GroupFinder() {}

  /** Returns the exception to throw for a failed request about the group. */
  public static RuntimeException explain(Admin admin, String group, FunesException failure) {
    if (failure.code() == ErrorCode.GROUP_NOT_EMPTY) {
      return new CommandFailure(
          ExitCode.CONFLICT,
          String.valueOf(failure.getMessage()),
          "'funes group describe " + Hints.quoted(group) + "' lists the members",
          failure);
    }
    if (failure.code() != ErrorCode.UNKNOWN_GROUP) {
      return failure;
    }
    List<String> names = admin.listGroups().stream().map(GroupInfo::name).toList();
    String closest = Suggestions.closest(group, names);
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "group '"
            + group
            + "' does not exist"
            + (closest == null ? "" : "; did you mean '" + closest + "'?"),
        "funes group list",
        failure);
  }

  /** Returns the exception to throw for a failed request about a member. */
  public static RuntimeException explainMember(
      Admin admin, String group, String member, FunesException failure) {
    if (failure.code() != ErrorCode.UNKNOWN_MEMBER) {
      return explain(admin, group, failure);
    }
    List<String> ids = admin.describeGroup(group).members().stream().map(GroupMember::id).toList();
    String closest = Suggestions.closest(member, ids);
    return new CommandFailure(
        ExitCode.NOT_FOUND,
        "group '%s' has no member '%s'%s"
            .formatted(group, member, closest == null ? "" : "; did you mean '" + closest + "'?"),
        "funes group describe " + Hints.quoted(group),
        failure);
  }
}
