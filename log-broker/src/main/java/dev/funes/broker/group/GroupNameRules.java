package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.GroupName;
import dev.funes.broker.routing.FeatureGate;
import dev.funes.cluster.FeatureLevel;

/** Validates the names of new consumer groups and of bookmarks. Thread-safe. */
final class GroupNameRules {
  private static final int NAME_LENGTH_MAX = 249;

  private final FeatureGate features;

  GroupNameRules(FeatureGate features) {
    this.features = features;
  }

  /**
   * Validates the name of a group that a request may create. Nodes of feature level 0 serve only
   * groups with simple names, so other names must wait until no such node can return.
   */
  void requireCreatable(String group) {
    GroupName.require(group);
    if (group.length() > NAME_LENGTH_MAX || !isSimple(group)) {
      features.requireApplied(
          FeatureLevel.KAFKA, "a group name that is not 1 to 249 characters from [a-zA-Z0-9._-]");
    }
  }

  /** Throws {@link BrokerException} unless this is a valid bookmark name. */
  static void requireBookmarkName(String field, String name) {
    if (name.isEmpty()) {
      throw new BrokerException(BrokerErrors.invalid(field, field + " must not be empty"));
    }
    if (name.length() > NAME_LENGTH_MAX) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              "%s must have at most %d characters, has %d"
                  .formatted(field, NAME_LENGTH_MAX, name.length())));
    }
    if (!isSimple(name)) {
      throw new BrokerException(
          BrokerErrors.invalid(
              field,
              field
                  + " must consist of a-z, A-Z, 0-9, '.', '_' and '-', and not be \".\" or \"..\""));
    }
  }

  private static boolean isSimple(String name) {
    return !name.equals(".")
        && !name.equals("..")
        && name.chars()
            .allMatch(c -> c < 0x7f && (Character.isLetterOrDigit(c) || "._-".indexOf(c) >= 0));
  }
}
