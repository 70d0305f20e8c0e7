package dev.funes.kafka.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Kafka requests, read by Kafka's parsers through {@link RequestReader}. Any exception only closes
 * a connection, so the bugs to find are exhausted memory and hangs.
 */
public final class KafkaRequestTarget implements FuzzTarget {

  @Override
  public List<byte[]> seeds(Path node) {
    List<byte[]> seeds = new ArrayList<>();
    for (ApiKeys key : ApiKeys.clientApis()) {
      short version = key.latestVersion();
      RequestHeaderData header =
          new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version);
      ByteBuffer start =
          MessageUtil.toByteBufferAccessor(header, key.requestHeaderVersion(version)).buffer();
      seeds.add(ByteBuffer.allocate(64).put(start).array());
    }
    return seeds;
  }

  @Override
  public void parse(byte[] input) {
    ByteBuffer frame = ByteBuffer.wrap(input);
    RequestReader reader = new RequestReader(frame);
    try {
      ApiKeys key = ApiKeys.forId(frame.getShort(0));
      short version = frame.getShort(Short.BYTES);
      if (!key.isVersionSupported(version)) {
        return;
      }
      var _ = new RequestHeaderData(reader, key.requestHeaderVersion(version));
      reader.readRequest(key, version);
    } catch (RuntimeException e) {
      return;
    }
    assertThat(reader.heapBytes()).isLessThan(1_000L * input.length);
  }
}
