package dev.funes.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts node processes with the distribution's launcher. */
public final class NodeCommand {
  /** Small, because three nodes and the load share a machine. */
  public static final int HEAP_MIB = 320;

  private static final String JVM_FLAGS = "-Xmx" + HEAP_MIB + "m -XX:MaxDirectMemorySize=256m";

  static final String JAVA_OPTS = "FUNES_JAVA_OPTS";

  private NodeCommand() {}

  static Process start(
      Path funes,
      ClusterOptions options,
      NodeNetwork network,
      int nodeId,
      Path config,
      Path log,
      boolean join)
      throws IOException {
    List<String> command = new ArrayList<>(network.prefix(nodeId));
    if (!command.isEmpty()) {
      // Linux divides CPU time among sessions. In a shared one, a node that starts on few threads
      // would be starved by the many threads of the others, which cannot happen on separate hosts.
      command.addFirst("setsid");
    }
    command.addAll(
        List.of(
            funes.toString(),
            "server",
            "--config",
            config.toString(),
            "--node",
            Integer.toString(nodeId)));
    if (join) {
      command.add("--join");
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    Map<String, String> environment = builder.environment();
    options
        .environment()
        .forEach((key, value) -> environment.put(key, value.replace("{home}", home(log))));
    environment.put(
        JAVA_OPTS,
        String.join(
            " ",
            JVM_FLAGS + classPath(options),
            options.environment().getOrDefault(JAVA_OPTS, ""),
            System.getenv().getOrDefault(JAVA_OPTS, "")));
    return builder
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
        .start();
  }

  private static String home(Path log) {
    return String.valueOf(log.getParent());
  }

  /** Returns a class path flag that overrides the launcher's, which comes first. */
  private static String classPath(ClusterOptions options) throws IOException {
    if (options.classPathFront().isEmpty()) {
      return "";
    }
    return " -cp "
        + options.classPathFront().stream().map(Path::toString).collect(Collectors.joining(":"))
        + ":"
        + commandJar(options.funes());
  }

  /** The jar whose manifest names all others. */
  public static Path commandJar(Path funes) throws IOException {
    Path bin = funes.toRealPath().getParent();
    if (bin == null) {
      throw new IOException(funes + " is not in the bin directory of a distribution");
    }
    try (Stream<Path> jars = Files.list(bin.resolveSibling("lib"))) {
      return jars.filter(jar -> jar.getFileName().toString().startsWith("log-cli-"))
          .findFirst()
          .orElseThrow(() -> new IOException("no log-cli jar in the lib directory next to " + bin));
    }
  }
}
