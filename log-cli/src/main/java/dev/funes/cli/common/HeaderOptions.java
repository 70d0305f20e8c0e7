package dev.funes.cli.common;

import dev.funes.cli.format.TypedBytes;
import dev.funes.record.Header;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option that gives records headers. */
public final class HeaderOptions {
  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      converter = ArgumentRules.AnyBytes.class,
      description = "Add this header to every record. May be repeated.")
  private List<String> headers = new ArrayList<>();

  /** True when none was given. */
  public boolean isEmpty() {
    return headers.isEmpty();
  }

  /** The headers in the order in which they were given. */
  public List<Header> parse(CommandLine commandLine) {
    return headers.stream().map(text -> parse(commandLine, text)).toList();
  }

  /** Parses one {@code NAME=VALUE}. */
  public static Header parse(CommandLine commandLine, String text) {
    int equals = text.indexOf('=');
    if (equals < 1) {
      throw new ParameterException(commandLine, "-H: '" + text + "' is not NAME=VALUE");
    }
    return new Header(
        name(commandLine, text.substring(0, equals)),
        TypedBytes.encode(text.substring(equals + 1)));
  }

  private static String name(CommandLine commandLine, String name) {
    try {
      return TypedBytes.requireText(name);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(commandLine, "-H: the header name " + e.getMessage(), e);
    }
  }
}
