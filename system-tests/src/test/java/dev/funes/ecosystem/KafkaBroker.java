package dev.funes.ecosystem;

import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** One Kafka broker. Its plain port allows everything, and its SASL port only what ACLs grant. */
final class KafkaBroker implements AutoCloseable {
  static final String SASL_PRINCIPAL = "User:guest";

  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  static final Map<String, Object> SASL_SETTINGS =
      Map.of(
          "security.protocol", "SASL_PLAINTEXT",
          "sasl.mechanism", "PLAIN",
          "sasl.jaas.config", LOGIN + " username=\"guest\" password=\"secret\";");

  private final List<Integer> ports;
  private final Path data;
  private final KafkaProcess process;

  /** Each further setting has the form {@code key=value}. */
  KafkaBroker(Path directory, String... more) throws IOException, InterruptedException {
    this.ports = FreePorts.pick(3);
    this.data = directory.resolve("kafka");
    String settings =
        """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@127.0.0.1:%3$d
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://127.0.0.1:%1$d,SASL://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%3$d
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
        sasl.enabled.mechanisms=PLAIN
        listener.name.sasl.plain.sasl.jaas.config=%5$s user_guest="secret";
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS
        log.dirs=%4$s
        log.cleaner.dedupe.buffer.size=4194304
        group.initial.rebalance.delay.ms=0
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        """
            .formatted(ports.get(0), ports.get(1), ports.get(2), data, LOGIN);
    Path config =
        Files.writeString(
            directory.resolve("kafka.properties"), settings + String.join("\n", more));
    Path log = directory.resolve("kafka.log");
    try (KafkaProcess format =
        new KafkaProcess(
            log,
            "kafka.tools.StorageTool",
            "format",
            "--cluster-id=" + Uuid.randomUuid(),
            "-c",
            config)) {
      format.awaitSuccess();
    }
    this.process = new KafkaProcess(log, "kafka.Kafka", config);
  }

  KafkaAccess access() {
    return new KafkaAccess("127.0.0.1:" + ports.get(0));
  }

  String saslAddress() {
    return "127.0.0.1:" + ports.get(1);
  }

  /**
   * Sets the first offset of a partition that is created later. The broker must be up, because it
   * removes unknown logs when it starts.
   */
  void prepareLog(String topic, int partition, long startOffset) throws IOException {
    Path log = Files.createDirectory(data.resolve(topic + "-" + partition));
    Files.createFile(log.resolve("%020d.log".formatted(startOffset)));
  }

  /** Returns the log lines about requests that the ACLs have denied. */
  List<String> denials() throws IOException {
    return process.output().stream().filter(line -> line.contains(" is Denied ")).toList();
  }

  @Override
  public void close() {
    process.close();
  }
}
