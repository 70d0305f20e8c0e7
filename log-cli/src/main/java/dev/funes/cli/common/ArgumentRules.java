package dev.funes.cli.common;

import dev.funes.cli.format.TypedBytes;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The rules for the arguments of every command: {@code @name} is an ordinary argument, a path may
 * contain any bytes, and a string must be UTF-8 unless its option declares {@link AnyBytes}.
 */
public final class ArgumentRules {
  private ArgumentRules() {}

  /** The converter of an option that accepts any bytes; {@link TypedBytes#encode} returns them. */
  public static final class AnyBytes implements ITypeConverter<String> {
    @Override
    public String convert(String argument) {
      return argument;
    }
  }

  /** Applies the rules to a command line and to the subcommands that it already has. */
  public static void configure(CommandLine commandLine) {
    commandLine
        .setExpandAtFiles(false)
        .registerConverter(Path.class, TypedBytes::path)
        .registerConverter(String.class, ArgumentRules::text);
  }

  private static String text(String argument) {
    try {
      return TypedBytes.requireText(argument);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
