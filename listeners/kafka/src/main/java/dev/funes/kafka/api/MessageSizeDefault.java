package dev.funes.kafka.api;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * The node's {@code kafka-message-bytes-max}: the limit on the batches of Kafka clients in topics
 * without {@code max.message.bytes}.
 */
public record MessageSizeDefault(int bytes) {
  public static MessageSizeDefault of(ListenerContext node) {
    return new MessageSizeDefault(
        node.addresses(KafkaRequest.LISTENER).stream()
            .flatMap(address -> address.setting("message-bytes-max").stream())
            .mapToInt(Integer::parseInt)
            .findFirst()
            .orElse(Integer.MAX_VALUE));
  }

  /**
   * Throws {@link BrokerException} if the default applies to the topic, and the batch exceeds it.
   */
  public void check(@Nullable Topic topic, int batchBytes) {
    if (batchBytes > bytes
        && topic != null
        && !topic.configs().containsKey(TopicConfig.MAX_MESSAGE_BYTES.key())) {
      String message =
          "the batch has %d bytes; the limit is %d (kafka-message-bytes-max) unless topic %s sets max.message.bytes"
              .formatted(batchBytes, bytes, topic.name());
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.BATCH_TOO_LARGE, "max.message.bytes", message, bytes));
    }
  }
}
