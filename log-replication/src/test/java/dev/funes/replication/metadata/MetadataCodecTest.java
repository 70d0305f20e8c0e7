package dev.funes.replication.metadata;

import static dev.funes.replication.command.TestCommands.onlyKnownFailures;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.replication.Seed;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MetadataCodecTest {

  private static final Topic TOPIC = new Topic("orders", 7, 3, LogSettings.DEFAULTS);

  @Test
  void metadataSurvivesARoundTrip() {
    for (MetadataCommand command :
        List.of(
            new MetadataCommand.CreateTopic("orders", 6, LogSettings.DEFAULTS, 10_000),
            new MetadataCommand.AlterTopic("orders", LogSettings.DEFAULTS),
            new MetadataCommand.DeleteTopic("orders"),
            new MetadataCommand.AllocateProducerId())) {
      assertThat(MetadataCommand.decode(command.encode())).isEqualTo(command);
    }
    for (TopicOutcome outcome :
        List.of(
            new TopicOutcome.Created(TOPIC),
            new TopicOutcome.Altered(TOPIC),
            new TopicOutcome.Deleted(TOPIC),
            new TopicOutcome.TopicExists(TOPIC),
            new TopicOutcome.UnknownTopic("orders"),
            new TopicOutcome.LimitExceeded(10),
            new TopicOutcome.Invalid("name", "why"))) {
      MetadataReply reply = new MetadataReply.OfTopic(outcome);
      assertThat(MetadataReply.decode(reply.encode())).isEqualTo(reply);
    }
    MetadataReply id = new MetadataReply.ProducerId(9);
    assertThat(MetadataReply.decode(id.encode())).isEqualTo(id);
  }

  @Test
  void randomBytesAreDecodedOrRejectedWithAKnownException() {
    Random random = Seed.random("randomBytesAreDecodedOrRejectedWithAKnownException");
    for (int run = 0; run < 5_000; run++) {
      byte[] bytes = new byte[1 + random.nextInt(512)];
      random.nextBytes(bytes);
      bytes[0] = 1;
      onlyKnownFailures(bytes, MetadataCommand::decode);
      onlyKnownFailures(bytes, MetadataReply::decode);
    }
  }
}
