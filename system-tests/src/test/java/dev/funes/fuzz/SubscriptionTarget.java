package dev.funes.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.group.ConsumerProtocol;
import dev.funes.group.OpaqueBytes;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The subscription or assignment of a classic Kafka consumer. */
final class SubscriptionTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    return Stream.of(
            "000100000001000174ffffffff00000000", "0000000000010001740000000100000002ffffffff")
        .map(HexFormat.of()::parseHex)
        .toList();
  }

  @Override
  public void parse(byte[] input) {
    OpaqueBytes bytes = OpaqueBytes.copyOf(input);
    assertThat(ConsumerProtocol.topics("consumer", bytes)).hasSizeLessThanOrEqualTo(input.length);
    assertThat(ConsumerProtocol.partitions("consumer", bytes))
        .hasSizeLessThanOrEqualTo(input.length);
  }
}
