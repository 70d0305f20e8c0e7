package dev.funes.cli.security;

import dev.funes.cli.common.Hints;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.stream.Stream;

/** Formats values for the messages of the security commands. */
final class SecurityFormat {
  private SecurityFormat() {}

  /** Relative to the working directory if it is inside, and quoted for a shell. */
  static String path(Path file) {
    Path here = Path.of("").toAbsolutePath();
    Path absolute = file.toAbsolutePath().normalize();
    boolean isInside = absolute.startsWith(here) && here.getParent() != null;
    return Hints.quoted((isInside ? here.relativize(absolute) : absolute).toString());
  }

  static String paths(Path... files) {
    return String.join(" ", Stream.of(files).map(SecurityFormat::path).toList());
  }

  static String date(Instant time) {
    return time.atOffset(ZoneOffset.UTC).toLocalDate().toString();
  }
}
