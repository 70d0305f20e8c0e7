package dev.funes.compatibility;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** Runs steps against one node of a distribution, with the same distribution's CLI. */
record ScriptedNode(Path launcher, Path directory) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String FAST_START =
      "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-AOTReplayTraining";
  private static final String AWAIT_HEALTH = "funes cluster status --wait-healthy --timeout 2m";

  /** The stored data fixes the node's ports, so the tests of several JVMs take turns. */
  private static final Path PORTS_LOCK = Path.of("target", "scripted-node.lock");

  /** Starts the node, runs the steps and kills the node. Returns the result of each step. */
  List<JsonNode> run(List<String> steps) throws IOException, InterruptedException {
    Files.write(
        directory.resolve("steps"),
        Stream.concat(Stream.of(AWAIT_HEALTH), steps.stream()).toList());
    // The launcher splits its options at spaces, which these paths may have.
    Files.writeString(directory.resolve("class-path"), "-cp \"%s\"".formatted(classPath()));
    try (FileChannel ports = FileChannel.open(PORTS_LOCK, CREATE, WRITE);
        var _ = ports.lock();
        Distribution funes = new Distribution(launcher, directory)) {
      funes.setEnvironment("FUNES_JAVA_OPTS", FAST_START);
      Process node = funes.start("server --config cluster.yaml --node 1");
      funes.setEnvironment("FUNES_MAIN", ScriptRunner.class.getName());
      funes.setEnvironment("FUNES_JAVA_OPTS", "@class-path " + FAST_START);
      List<JsonNode> results = parse(funes.run("steps"));
      assertThat(node.isAlive()).as("the node runs:%n%s", funes.messages()).isTrue();
      assertSucceeded(results.removeFirst());
      return results;
    }
  }

  static List<JsonNode> parse(List<String> lines) throws IOException {
    List<JsonNode> results = new ArrayList<>();
    for (String line : lines) {
      results.add(JSON.readTree(line));
    }
    return results;
  }

  static boolean succeeded(JsonNode result) {
    int status = result.path("status").asInt();
    return status == 0 || status / 100 == 2;
  }

  static void assertSucceeded(JsonNode result) {
    assertThat(succeeded(result)).as("%s", result).isTrue();
  }

  private String classPath() throws IOException {
    StringJoiner path = new StringJoiner(":");
    path.add(cliJar().toString()).add(Path.of("target/test-classes").toAbsolutePath().toString());
    // The launcher adds these only for "funes sql".
    try (Stream<Path> jars = Files.list(launcher.resolveSibling("../lib/sql"))) {
      jars.forEach(jar -> path.add(jar.toString()));
    }
    return path.toString();
  }

  /** Its manifest lists the other jars. */
  private Path cliJar() throws IOException {
    try (var jars = Files.newDirectoryStream(launcher.resolveSibling("../lib"), "log-cli-*.jar")) {
      return jars.iterator().next();
    }
  }
}
