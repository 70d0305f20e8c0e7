package dev.funes.cli;

import dev.funes.cli.common.CommandGroup;
import dev.funes.cli.common.Suggestions;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.MaxValuesExceededException;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.MutuallyExclusiveArgsException;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Rewrites picocli's parse errors for users. Its own messages name Java types and parser state. */
final class UsageMessages {
  private UsageMessages() {}

  /** One line for an error in these arguments. */
  static String of(ParameterException failure, List<String> args) {
    CommandSpec command = failure.getCommandLine().getCommandSpec();
    return switch (failure) {
      case UnmatchedArgumentException unmatched -> unmatched(unmatched.getUnmatched(), command);
      case MissingParameterException missing -> missing(missing);
      case OverwrittenOptionException repeated -> repeated(repeated.getOverwritten());
      case MutuallyExclusiveArgsException _, MaxValuesExceededException _ ->
          conflict(command, args);
      default ->
          failure.getArgSpec() == null ? String.valueOf(failure.getMessage()) : invalid(failure);
    };
  }

  private static String unmatched(List<String> words, CommandSpec command) {
    String word = words.isEmpty() ? "" : words.getFirst();
    if (word.startsWith("-")) {
      String name = word.split("=", 2)[0];
      List<String> known =
          command.optionsMap().keySet().stream().filter(each -> each.startsWith("--")).toList();
      return "unknown option '" + name + "'" + suggest(name, known);
    }
    if (command.name().equals("cluster") && word.equals("semantics")) {
      return "'funes cluster semantics' was removed; 'funes export' shows the keys semantics and filter-semantics, and 'funes apply' or 'funes queue alter --filter-semantics' changes them";
    }
    return command.subcommands().isEmpty()
        ? "unexpected argument '" + word + "'"
        : "unknown command '" + word + "'" + suggest(word, CommandGroup.names(command));
  }

  private static String suggest(String word, List<String> known) {
    String closest =
        known.stream()
            .filter(name -> word.length() > 2 && name.startsWith(word))
            .findFirst()
            .orElseGet(() -> Suggestions.closest(word, known));
    return closest == null ? "" : "; did you mean '" + closest + "'?";
  }

  private static String missing(MissingParameterException failure) {
    List<ArgSpec> missing = failure.getMissing();
    ArgSpec first = missing.getFirst();
    // Only the message distinguishes an option without a value from a missing required option.
    if (String.valueOf(failure.getMessage()).contains("parameter for option")) {
      return name(first) + " needs a value: " + first.paramLabel();
    }
    boolean isChoice = first.group() != null && first.group().exclusive();
    return "missing "
        + (isChoice ? "one of " : "")
        + missing.stream().map(UsageMessages::name).collect(Collectors.joining(", "));
  }

  private static String repeated(ArgSpec argument) {
    return name(argument) + " is given more than once";
  }

  /** Picocli reports a repeated option of a group and two different ones in the same way. */
  private static String conflict(CommandSpec command, List<String> args) {
    for (ArgGroupSpec group : command.argGroups()) {
      List<OptionSpec> given =
          args.stream()
              .flatMap(word -> group.options().stream().filter(option -> isNamedBy(option, word)))
              .toList();
      List<String> names = given.stream().map(UsageMessages::name).distinct().toList();
      if (names.size() > 1) {
        return String.join(" and ", names) + " are mutually exclusive";
      }
      if (given.size() > 1) {
        return repeated(given.getFirst());
      }
    }
    return "an option has too many values";
  }

  private static boolean isNamedBy(OptionSpec option, String word) {
    return Arrays.asList(option.names()).contains(word.split("=", 2)[0]);
  }

  private static String invalid(ParameterException failure) {
    ArgSpec argument = failure.getArgSpec();
    // Strings go through the converter of ArgumentRules.
    if ((argument.converters().length > 0 || argument.auxiliaryTypes()[0] == String.class)
        && failure.getCause() instanceof TypeConversionException ours) {
      return name(argument) + ": " + ours.getMessage();
    }
    String value = String.valueOf(failure.getValue());
    return "%s: '%s' %s"
        .formatted(name(argument), value, fault(argument.auxiliaryTypes()[0], value));
  }

  private static String fault(Class<?> type, String value) {
    if (type == int.class || type == Integer.class) {
      return numberFault(value, Integer.MAX_VALUE);
    }
    if (type == long.class || type == Long.class) {
      return numberFault(value, Long.MAX_VALUE);
    }
    if (type == boolean.class || type == Boolean.class) {
      return "is not allowed: this option takes no value";
    }
    if (type.isEnum()) {
      return Arrays.stream(type.getEnumConstants())
          .map(constant -> constant.toString().toLowerCase(Locale.ROOT))
          .collect(Collectors.joining(", ", "is not one of ", ""));
    }
    return type == Path.class ? "is not a valid path" : "is not a valid value";
  }

  private static String numberFault(String value, long max) {
    if (value.matches("\\+?\\d+")) {
      return "is too large: the limit is " + max;
    }
    return value.matches("-\\d+") ? "is too small" : "is not a whole number";
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }
}
