package com.example.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.record.Compression;
import dev.funes.testkit.FunesServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class JavaClientTest {
  @RegisterExtension
  static final FunesServer funes = FunesServer.create().withDefinitions(Path.of("funes.yaml"));

  @Test
  @Timeout(120)
  void aGroupReadsWhatWasWrittenWithEveryCodec() {
    ClientConfig config = ClientConfig.builder().servers(funes.address()).build();
    List<String> written = new ArrayList<>();
    for (Compression codec : Compression.values()) {
      String value = codec.name().repeat(100);
      try (Producer producer = Producer.open(config.toBuilder().compression(codec).build())) {
        producer.send(ProducerRecord.of("events", null, value.getBytes(UTF_8))).join();
      }
      written.add(value);
    }

    List<String> read = new ArrayList<>();
    try (Consumer consumer = Consumer.open(config, "audit")) {
      consumer.subscribe(Subscription.to("events"));
      while (read.size() < written.size()) {
        for (var consumed : consumer.poll(Duration.ofSeconds(1))) {
          read.add(new String(consumed.record().value(), UTF_8));
        }
      }
    }
    assertThat(read).isEqualTo(written);
  }
}
