package dev.funes.protocols;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.fault.WallClocks;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.compatibility.Distribution;
import dev.funes.readme.Prerequisite;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A command whose clock is a year ahead counts relative times back from the cluster's time. */
@Tag("cluster")
class ClientClockTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @TempDir Path directory;

  @Test
  void neitherATrimNorAResetPassesRecentRecords() throws Exception {
    Prerequisite.require(directory, "command -v faketime", "apt-get install faketime");
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    try (Distribution funes = new Distribution(directory);
        Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      producer.send(ProducerRecord.of("orders", null, new byte[1])).join();
      admin.commitOffsets(
          "billing", List.of(CommittedOffset.of(new TopicPartition("orders", 0), 1)));
      WallClocks.environment().forEach(funes::setEnvironment);
      funes.setEnvironment(
          "FAKETIME_TIMESTAMP_FILE",
          Files.writeString(directory.resolve("clock"), "+365d").toString());
      String server = " --server=" + CLUSTER.addresses();

      assertThat(funes.run("topic trim orders --to @-7d --yes" + server))
          .anyMatch(line -> line.contains("deleted 0 records"));
      funes.run("offsets reset billing --by-duration 1h --yes" + server);

      assertThat(admin.committedOffsets("billing"))
          .extracting(CommittedOffset::offset)
          .containsExactly(0L);
    }
  }
}
