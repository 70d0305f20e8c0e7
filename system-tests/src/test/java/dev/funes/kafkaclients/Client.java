package dev.funes.kafkaclients;

import dev.funes.readme.Prerequisite;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A Kafka client that is installed separately from the build.
 *
 * @param command the shell command that starts it in {@link #DIRECTORY}
 * @param probe a shell command that succeeds only if the client is installed
 * @param installation how to install it
 */
record Client(String command, String probe, String installation) {
  static final Path DIRECTORY = Path.of("src/test/kafka-clients");

  private static final String SCRIPT = "system-tests/" + DIRECTORY + "/install";

  static final Client KCAT = new Client("kcat", "command -v kcat", "apt-get install kcat");
  static final Client PYTHON =
      new Client(
          "/usr/bin/python3",
          "/usr/bin/python3 -c 'import kafka'",
          "apt-get install python3-kafka");
  static final Client LIBRDKAFKA =
      new Client(
          "/usr/bin/python3",
          "/usr/bin/python3 -c 'import confluent_kafka'",
          "apt-get install python3-confluent-kafka");
  static final Client KAFKAJS =
      new Client("node", "command -v node && test -d node_modules/kafkajs", SCRIPT);

  /** Returns a JVM whose class path is one profile of the directory's {@code pom.xml}. */
  static Client jvm(String profile) {
    return new Client(
        "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx512m"
            + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
            + " -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp 'target/%s/*'".formatted(profile),
        "test -d target/" + profile,
        SCRIPT);
  }

  /**
   * Returns the command. If the client is missing, the test fails in CI and is skipped elsewhere.
   */
  String require() throws IOException, InterruptedException {
    Prerequisite.require(DIRECTORY, probe, installation);
    return command;
  }
}
