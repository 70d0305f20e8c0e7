package dev.funes.aws.sns;

import dev.funes.aws.sqs.SharedNode;
import dev.funes.client.ClientConfig;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.MessageAttributeValue;
import software.amazon.awssdk.services.sns.model.PublishBatchRequestEntry;

/** Gives a test class the SDK's clients for the shared node. */
abstract class SnsFixture {
  @RegisterExtension static final SharedNode node = new SharedNode();

  static final Map<String, String> RAW = Map.of("RawMessageDelivery", "true");
  static Clients aws;
  static SnsClient sns;

  @BeforeAll
  static void connect() {
    aws =
        Clients.of(
            "http://" + node.cluster().address("aws", 1),
            UrlConnectionHttpClient.create(),
            "key",
            "secret");
    sns = aws.sns();
  }

  static ClientConfig config() {
    return ClientConfig.builder()
        .servers(node.cluster().addresses())
        .requestTimeout(Clients.PATIENCE)
        .build();
  }

  static PublishBatchRequestEntry.Builder entry(String id, String body) {
    return PublishBatchRequestEntry.builder().id(id).message(body);
  }

  static MessageAttributeValue attribute(String type, String value) {
    return MessageAttributeValue.builder().dataType(type).stringValue(value).build();
  }
}
