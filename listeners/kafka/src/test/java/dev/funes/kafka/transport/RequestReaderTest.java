package dev.funes.kafka.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;

/** Also pins the behaviour of kafka-clients that the reader relies on. */
final class RequestReaderTest {
  private static final int MAX = RequestReader.ENTRIES_MAX;

  @Test
  void theEntriesOfNestedArraysAddUp() {
    for (int version : new int[] {5, 6}) { // Before and after compact arrays.
      assertAccepted(topicsOfNinePartitions(MAX / 10), version);
      assertTooMany(topicsOfNinePartitions(MAX / 10 + 1), version);
    }
  }

  @Test
  void aCorrelationIdIsNotACount() {
    // Heartbeat version 0, whose header ends with the correlation id and the client id.
    ByteBuffer frame = ByteBuffer.allocate(18).putShort(ApiKeys.HEARTBEAT.id).putInt(4, MAX + 1);
    RequestReader reader = new RequestReader(frame.rewind());

    assertThat(new RequestHeaderData(reader, (short) 1).correlationId()).isEqualTo(MAX + 1);
    assertThat(reader.readRequest(ApiKeys.HEARTBEAT, (short) 0).apiKey())
        .isEqualTo(ApiKeys.HEARTBEAT);
    assertThat(reader.heapBytes()).isEqualTo(frame.capacity());
  }

  @Test
  void unknownTaggedFieldsAreEntries() {
    DeleteGroupsRequestData request = new DeleteGroupsRequestData();
    int fields = MessageUtil.MAX_TAGGED_FIELD_COUNT;
    request.groupsNames().addAll(Collections.nCopies(MAX - fields, ""));
    IntStream.range(0, fields)
        .forEach(tag -> request.unknownTaggedFields().add(new RawTaggedField(tag, new byte[0])));
    assertAccepted(request, 2);

    request.groupsNames().add("one more");
    assertTooMany(request, 2);
  }

  @Test
  void aCountOrLengthAllocatesNothing() {
    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    ByteBuffer manyNames = ByteBuffer.allocate(8 << 20).putInt(4_000_000);
    ByteBuffer longTaggedField = ByteBuffer.allocate(16).put(new byte[] {1, 1, 0});
    ByteUtils.writeUnsignedVarint(1 << 30, longTaggedField);
    assertMalformed(ByteBuffer.allocate(0), 1); // Loads the classes.

    long before = thread.getCurrentThreadAllocatedBytes();
    assertMalformed(manyNames, 1);
    assertMalformed(longTaggedField, 2);
    assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
  }

  @Test
  void equalKeysCannotOccupyTheEventLoop() {
    // An empty group id, and then topics that all have an empty name and no partitions.
    ByteBuffer frame = ByteBuffer.allocate(6 + 6 * MAX).putShort((short) 0).putInt(MAX).rewind();

    assertThatThrownBy(() -> new OffsetDeleteRequestData(new RequestReader(frame), (short) 0))
        .hasMessageContaining("CPU time");
  }

  private static OffsetFetchRequestData topicsOfNinePartitions(int count) {
    var topic =
        new OffsetFetchRequestTopic()
            .setName("t")
            .setPartitionIndexes(Collections.nCopies(9, 1_000_000));
    return new OffsetFetchRequestData().setTopics(Collections.nCopies(count, topic));
  }

  private static void assertAccepted(ApiMessage request, int version) {
    assertThat(reread(request, version)).isEqualTo(request);
  }

  private static void assertTooMany(ApiMessage request, int version) {
    assertThatThrownBy(() -> reread(request, version)).hasMessageContaining("array entries");
  }

  private static void assertMalformed(ByteBuffer frame, int version) {
    assertThatThrownBy(
            () -> new DeleteGroupsRequestData(new RequestReader(frame.rewind()), (short) version))
        .isInstanceOf(RuntimeException.class);
  }

  private static ApiMessage reread(ApiMessage request, int version) {
    ApiMessage read = ApiKeys.forId(request.apiKey()).messageType.newRequest();
    read.read(
        new RequestReader(MessageUtil.toByteBufferAccessor(request, (short) version).buffer()),
        (short) version);
    return read;
  }
}
