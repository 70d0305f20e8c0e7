package dev.funes.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java installation that can run the server. The tests may run on an older one. */
final class ServerJava {
  private static final int VERSION_MIN = 25;
  private static final String PROPERTY = "funes.java.home";
  private static final String VARIABLE = "FUNES_JAVA_HOME";
  private static final String COMMAND = File.separatorChar == '/' ? "java" : "java.exe";
  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(?:1\\.)?(\\d{1,4})");

  /** Directories of installations, as in deploy/find-jdk. Relative ones are in the user's home. */
  private static final List<String> DIRECTORIES =
      List.of(
          "/usr/lib/jvm",
          "/usr/lib64/jvm",
          "/usr/java",
          "/opt/java",
          "/opt",
          "/Library/Java/JavaVirtualMachines",
          "Library/Java/JavaVirtualMachines",
          ".sdkman/candidates/java",
          ".jdks",
          ".asdf/installs/java",
          ".gradle/jdks");

  private ServerJava() {}

  /** Returns the {@code java} executable. */
  static Path find() {
    return find(System.getProperties(), System.getenv(), DIRECTORIES);
  }

  static Path find(
      Properties properties, Map<String, String> environment, List<String> directories) {
    String property = properties.getProperty(PROPERTY, "");
    if (!property.isBlank()) {
      return selected(PROPERTY, Path.of(property));
    }
    String variable = environment.getOrDefault(VARIABLE, "");
    if (!variable.isBlank()) {
      return selected(VARIABLE, Path.of(variable));
    }
    Path user = Path.of(properties.getProperty("user.home"));
    return Stream.of(
            Stream.of(Path.of(properties.getProperty("java.home"))),
            inVariables(environment),
            Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
                .flatMap(ServerJava::behindPathEntry),
            directories.stream().map(user::resolve).flatMap(ServerJava::inDirectory))
        .flatMap(Function.identity())
        .filter(home -> version(home) >= VERSION_MIN)
        .findFirst()
        .map(ServerJava::executable)
        .orElseThrow(() ->
            new IllegalStateException(
                "the Funes server needs Java %d or newer, and none was found; install it and set %s or -D%s to its directory (the tests can keep their Java version)"
                    .formatted(VERSION_MIN, VARIABLE, PROPERTY)));
  }

  private static Path selected(String setting, Path home) {
    int version = version(home);
    if (version < VERSION_MIN) {
      throw new IllegalStateException(
          "%s must be the directory of Java %d or newer, but %s has %s"
              .formatted(setting, VERSION_MIN, home, version == 0 ? "no Java" : "Java " + version));
    }
    return executable(home);
  }

  /** CI services name further installations in variables such as JAVA_HOME_25_X64. */
  private static Stream<Path> inVariables(Map<String, String> environment) {
    return environment.entrySet().stream()
        .filter(variable -> variable.getKey().startsWith("JAVA_HOME"))
        .sorted(Map.Entry.comparingByKey())
        .map(variable -> Path.of(variable.getValue()));
  }

  private static Stream<Path> behindPathEntry(String entry) {
    try {
      return Stream.of(Path.of(entry, COMMAND).toRealPath().resolve("../..").normalize());
    } catch (IOException | InvalidPathException e) {
      return Stream.empty();
    }
  }

  private static Stream<Path> inDirectory(Path directory) {
    return Stream.ofNullable(directory.toFile().listFiles())
        .flatMap(Stream::of)
        .sorted()
        .map(File::toPath)
        .flatMap(home -> Stream.of(home, home.resolve("Contents/Home")));
  }

  /** Returns 0 if the directory is not a Java installation. */
  private static int version(Path home) {
    try {
      Matcher version =
          VERSION.matcher(Files.readString(home.resolve("release"), StandardCharsets.ISO_8859_1));
      return version.find() && Files.isExecutable(executable(home))
          ? Integer.parseInt(version.group(1))
          : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  private static Path executable(Path home) {
    return home.resolve("bin").resolve(COMMAND).toAbsolutePath();
  }
}
