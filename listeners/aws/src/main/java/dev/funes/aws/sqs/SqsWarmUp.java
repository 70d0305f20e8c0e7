package dev.funes.aws.sqs;

import com.fasterxml.jackson.databind.JsonNode;
import dev.funes.broker.SharedJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.util.HashMap;
import java.util.Map;

/**
 * Sends, receives and deletes messages of a standard and a FIFO queue through each node, so that
 * the AOT cache covers these requests.
 */
public final class SqsWarmUp {
  private static final int MESSAGES = 5;
  private static final int WAIT_SECONDS = 20;
  private static final int TIMEOUT_MILLIS = 60_000;

  private final String server;

  private SqsWarmUp(String server) {
    this.server = server;
  }

  public static void run(String servers, String queue) {
    try {
      for (String server : servers.split(",", -1)) {
        SqsWarmUp client = new SqsWarmUp(server);
        client.exchangeMessages(queue, false);
        client.exchangeMessages(queue + ".fifo", true);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void exchangeMessages(String queue, boolean fifo) throws IOException {
    Map<String, String> attributes = fifo ? Map.of("FifoQueue", "true") : Map.of();
    String url =
        call("CreateQueue", Map.of("QueueName", queue, "Attributes", attributes))
            .path("QueueUrl")
            .asText();
    for (int i = 0; i < MESSAGES; i++) {
      Map<String, Object> send = new HashMap<>(Map.of("QueueUrl", url, "MessageBody", "body"));
      if (fifo) {
        send.putAll(Map.of("MessageGroupId", "group", "MessageDeduplicationId", server + i));
      }
      var _ = call("SendMessage", send);
      Map<String, Object> receive = Map.of("QueueUrl", url, "WaitTimeSeconds", WAIT_SECONDS);
      for (JsonNode message : call("ReceiveMessage", receive).path("Messages")) {
        String handle = message.path("ReceiptHandle").asText();
        var _ = call("DeleteMessage", Map.of("QueueUrl", url, "ReceiptHandle", handle));
      }
    }
  }

  private JsonNode call(String action, Map<String, Object> request) throws IOException {
    URLConnection http = URI.create("http://" + server).toURL().openConnection(Proxy.NO_PROXY);
    http.setReadTimeout(TIMEOUT_MILLIS);
    http.setDoOutput(true);
    http.setRequestProperty("Content-Type", "application/x-amz-json-1.0");
    http.setRequestProperty("X-Amz-Target", "AmazonSQS." + action);
    try (OutputStream out = http.getOutputStream()) {
      SharedJson.mapper().writeValue(out, request);
    }
    try (InputStream in = http.getInputStream()) {
      return SharedJson.mapper().readTree(in);
    }
  }
}
