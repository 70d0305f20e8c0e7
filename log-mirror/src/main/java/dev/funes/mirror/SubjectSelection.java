package dev.funes.mirror;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Which subjects of a registry to copy. The subjects that they refer to are copied too.
 *
 * @param pattern for whole names
 * @param ignoredContracts subjects that may lose what Funes cannot keep, such as a default rule set
 */
public record SubjectSelection(
    Pattern pattern, Set<String> excluded, Set<String> ignoredContracts) {
  /** Stands for the registry's default config wherever a subject is named. */
  static final String DEFAULTS = "*";

  public static final SubjectSelection ALL =
      new SubjectSelection(Pattern.compile("(?s).*"), Set.of(), Set.of());
}
