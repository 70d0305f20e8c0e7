package dev.funes.cli.mirror;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.mirror.RegistrySource;
import dev.funes.mirror.SubjectSelection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that select the source's schema registry and its subjects. */
final class RegistryOption {
  private static final int RATE_MAX = 10_000;

  @Option(
      names = "--from-registry",
      paramLabel = "URL",
      converter = UrlConverter.class,
      description = "Include the schemas of this registry, with their ids.")
  private @Nullable URI url;

  @Option(
      names = "--subjects",
      paramLabel = "PATTERN",
      description =
          "A regular expression for whole subject names. The subjects that they refer to are included. Default: all.")
  private @Nullable String subjects;

  @Option(
      names = "--exclude-subject",
      paramLabel = "SUBJECT",
      description =
          "Leave out this subject, or with '*' the registry's default config. Repeatable.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--ignore-contract",
      paramLabel = "SUBJECT",
      description =
          "Accept that this subject, or with '*' the default config, loses encryption keys and settings that Funes does not have. Repeatable.")
  private List<String> ignoredContracts = new ArrayList<>();

  @Option(
      names = "--registry-rate",
      paramLabel = "N",
      description =
          "The most requests per second to the registry. Default: "
              + RegistrySource.REQUESTS_PER_SECOND_DEFAULT
              + ".")
  private @Nullable Integer rate;

  /** Returns null if no registry is named. */
  @Nullable RegistrySource open(Map<String, String> properties, Duration timeout) {
    if (url == null) {
      if (subjects != null || rate != null || !excluded.isEmpty() || !ignoredContracts.isEmpty()) {
        throw new CommandFailure(
            ExitCode.USAGE,
            "--subjects, --exclude-subject, --ignore-contract and --registry-rate require --from-registry");
      }
      return null;
    }
    int requests = rate == null ? RegistrySource.REQUESTS_PER_SECOND_DEFAULT : rate;
    if (requests < 1 || requests > RATE_MAX) {
      throw new CommandFailure(ExitCode.USAGE, "--registry-rate must be from 1 to " + RATE_MAX);
    }
    var selection =
        new SubjectSelection(pattern(), Set.copyOf(excluded), Set.copyOf(ignoredContracts));
    return new RegistrySource(url, properties, timeout, selection, requests);
  }

  private Pattern pattern() {
    try {
      return subjects == null ? SubjectSelection.ALL.pattern() : Pattern.compile(subjects);
    } catch (PatternSyntaxException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "--subjects must be a regular expression, such as 'orders-.*|common'",
          null,
          e);
    }
  }

  static final class UrlConverter implements ITypeConverter<URI> {
    @Override
    public URI convert(String text) {
      try {
        return RegistrySource.parseUrl(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
