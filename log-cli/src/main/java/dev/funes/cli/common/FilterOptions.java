package dev.funes.cli.common;

import dev.funes.cli.format.TypedBytes;
import dev.funes.filter.Filter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** {@code --filter} and {@code --key} of the commands that read records. */
public final class FilterOptions {
  @ArgGroup(multiplicity = "0..1")
  private @Nullable Choice choice;

  @SuppressWarnings("UnusedVariable") // picocli sets the fields
  private static final class Choice {
    @Option(
        names = "--filter",
        paramLabel = "EXPR",
        description =
            "Read only records that match this expression, such as 'json.total > 100 &&"
                + " headers.source == \"web\"'. The server evaluates the filter. See docs/guide/replay.md.")
    private @Nullable String filter;

    @Option(
        names = "--key",
        paramLabel = "K",
        converter = ArgumentRules.AnyBytes.class,
        description = "Read only records with this key.")
    private @Nullable String key;
  }

  /** Returns the server-side filter expression, or an empty string to match all records. */
  public String expression() {
    if (choice == null) {
      return "";
    }
    return choice.key != null
        ? Filter.keyIs(TypedBytes.encode(choice.key))
        : choice.filter == null ? "" : choice.filter;
  }
}
