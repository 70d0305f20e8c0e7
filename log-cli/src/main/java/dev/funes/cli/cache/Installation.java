package dev.funes.cli.cache;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** A distribution, with the environments in which its client commands and its nodes run. */
record Installation(
    Path home, Map<String, String> clientEnvironment, Map<String, String> nodeEnvironment) {
  private static final Path SERVICE_HOME = Path.of("/opt/funes");
  private static final Path SERVICE_ENVIRONMENT = Path.of("/etc/default/funes");
  private static final Pattern ASSIGNMENT =
      Pattern.compile("(?m)^\\h*(\\w+)\\h*=\\h*(\"[^\"]*\"|'[^']*'|.*)");

  static Installation ofThisProcess(Map<String, String> environment) throws IOException {
    String home = System.getProperty("funes.home");
    if (home == null) {
      throw new CommandFailure(
          ExitCode.FAILED, "run this command with bin/funes of a distribution");
    }
    Map<String, String> node = new HashMap<>(environment);
    if (Files.exists(SERVICE_ENVIRONMENT)
        && Files.exists(SERVICE_HOME)
        && Files.isSameFile(SERVICE_HOME, Path.of(home))) {
      node.putAll(
          variables(new String(Files.readAllBytes(SERVICE_ENVIRONMENT), StandardCharsets.UTF_8)));
    }
    return new Installation(Path.of(home), environment, node);
  }

  /**
   * Parses an environment file of systemd. Unlike in a shell, a value with spaces needs no quotes.
   */
  static Map<String, String> variables(String text) {
    Map<String, String> variables = new HashMap<>();
    ASSIGNMENT
        .matcher(text.replace("\\\n", ""))
        .results()
        .forEach(line ->
            variables.put(line.group(1), line.group(2).strip().replaceAll("^[\"']|[\"']$", "")));
    return variables;
  }

  /** The directory in which bin/funes looks for the caches. */
  Path cacheDirectory() {
    return directory("FUNES_CACHE_DIR", home.resolve("lib"));
  }

  Path temporaryDirectory() {
    return directory("TMPDIR", Path.of(System.getProperty("java.io.tmpdir")));
  }

  private Path directory(String variable, Path fallback) {
    String value = nodeEnvironment.getOrDefault(variable, "");
    return value.isEmpty() ? fallback : Path.of(value).toAbsolutePath();
  }

  /**
   * Prepares a JVM for the training class of a cache. It starts through bin/funes, to get the usual
   * flags, and sees none of the user's configuration, servers or profiles.
   */
  ProcessBuilder launcher(CacheKind kind, Path caches, String flags) {
    ProcessBuilder launcher = new ProcessBuilder(home.resolve("bin/funes").toString());
    if (kind == CacheKind.NODE) {
      launcher.command().add("server");
    }
    Map<String, String> environment = launcher.environment();
    environment.clear();
    environment.putAll(kind == CacheKind.NODE ? nodeEnvironment : clientEnvironment);
    environment
        .keySet()
        .removeIf(name -> name.startsWith("FUNES_") || NodeFlags.VARIABLES.contains(name));
    // A training has another working directory.
    environment.computeIfPresent(
        "JAVA_HOME",
        (_, path) -> path.isEmpty() ? path : Path.of(path).toAbsolutePath().toString());
    environment.put("FUNES_MAIN", kind.trainingClass);
    environment.put("FUNES_CACHE_DIR", caches.toString());
    environment.put("FUNES_JAVA_OPTS", flags);
    return launcher.redirectErrorStream(true);
  }
}
