import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The SQS client of {@code benchmarks/harness/protocols}. It writes its own requests in the JSON
 * protocol, because an SDK would use much of the CPU that the servers share with it.
 *
 * <p>{@code run PORT WARM_UP_S SECONDS}: 16 connections send batches of ten messages of 200 bytes
 * to a new standard queue, and 32 connections receive and delete them.
 */
public final class SqsLoad {
  private static final int SENDERS = 16;
  private static final int RECEIVERS = 32;
  private static final int BATCH = 10;
  private static final String BODY = "0123456789".repeat(20);
  private static final String CONTENT_LENGTH = "content-length:";

  private final Socket socket;
  private final InputStream in;

  private SqsLoad(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  public static void main(String[] args) throws Exception {
    int port = Integer.parseInt(args[1]);
    String name = "\"QueueName\":\"load-" + System.currentTimeMillis() + "\"";
    String url = values(new SqsLoad(port).call("CreateQueue", name), "QueueUrl").getFirst();
    String queue = "\"QueueUrl\":\"" + url + "\",";
    Window window = new Window(Integer.parseInt(args[2]), Integer.parseInt(args[3]));
    for (int i = 0; i < RECEIVERS; i++) {
      Window.start(() -> new SqsLoad(port).receive(queue, window));
    }
    List<Thread> senders = new ArrayList<>();
    for (int i = 0; i < SENDERS; i++) {
      senders.add(Window.start(() -> new SqsLoad(port).send(queue, window)));
    }
    for (Thread sender : senders) {
      sender.join();
    }
    window.finish();
  }

  private void send(String queue, Window window) throws IOException, InterruptedException {
    String batch = queue + entries("MessageBody", Collections.nCopies(BATCH, BODY));
    while (window.maySend(BATCH)) {
      call("SendMessageBatch", batch);
    }
  }

  private void receive(String queue, Window window) throws IOException {
    String request = queue + "\"WaitTimeSeconds\":2,\"MaxNumberOfMessages\":" + BATCH;
    while (true) {
      List<String> receipts = values(call("ReceiveMessage", request), "ReceiptHandle");
      if (!receipts.isEmpty()) {
        call("DeleteMessageBatch", queue + entries("ReceiptHandle", receipts));
        window.consumed(receipts.size());
      }
    }
  }

  private static String entries(String field, List<String> values) {
    StringJoiner entries = new StringJoiner(",", "\"Entries\":[", "]");
    for (int i = 0; i < values.size(); i++) {
      entries.add("{\"Id\":\"" + i + "\",\"" + field + "\":\"" + values.get(i) + "\"}");
    }
    return entries.toString();
  }

  /** Neither server writes white space or escaped quotes in these fields. */
  private static List<String> values(String json, String field) {
    String prefix = "\"" + field + "\":\"";
    List<String> values = new ArrayList<>();
    for (int at = json.indexOf(prefix); at >= 0; at = json.indexOf(prefix, at)) {
      at += prefix.length();
      values.add(json.substring(at, json.indexOf('"', at)));
    }
    return values;
  }

  private String call(String action, String fields) throws IOException {
    String request =
        ("POST / HTTP/1.1\r\nHost: 127.0.0.1:" + socket.getPort() + "\r\n")
            + ("X-Amz-Target: AmazonSQS." + action + "\r\n")
            + "Content-Type: application/x-amz-json-1.0\r\n"
            + ("Content-Length: " + (fields.length() + 2) + "\r\n\r\n{" + fields + "}");
    socket.getOutputStream().write(request.getBytes(UTF_8));
    String status = line();
    int length = 0;
    for (String header = line(); !header.isEmpty(); header = line()) {
      if (header.toLowerCase(Locale.ROOT).startsWith(CONTENT_LENGTH)) {
        length = Integer.parseInt(header.substring(CONTENT_LENGTH.length()).strip());
      }
    }
    String body = new String(in.readNBytes(length), UTF_8);
    if (!status.contains(" 200 ") || body.contains("SenderFault")) {
      throw new IOException(action + " failed: " + status + " " + body);
    }
    return body;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }
}
