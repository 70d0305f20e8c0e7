package dev.funes.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;

/** A client that writes frames as text, and does not unescape what it reads. */
final class TestClient implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("stomp.patience", 60));

  /** A frame from the server. */
  record Reply(String command, List<String> lines, String body) {
    String header(String name) {
      return lines.stream()
          .filter(line -> line.startsWith(name + ":"))
          .map(line -> line.substring(name.length() + 1))
          .findFirst()
          .orElse("");
    }
  }

  private final Socket socket;
  private final InputStream in;
  private final Queue<Reply> messages = new ArrayDeque<>();
  private int receipts;

  TestClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout((int) PATIENCE.toMillis());
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  static int port(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  static String name() {
    return "t" + UUID.randomUUID().toString().substring(0, 13);
  }

  void raw(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  /** Writes a frame. Spaces separate the command and the headers. */
  void write(String head, String body) throws IOException {
    raw(head.replace(' ', '\n') + "\n\n" + body + "\0");
  }

  TestClient connect(String headers) throws IOException {
    write("CONNECT " + headers, "");
    Reply reply = read();
    assertThat(reply.command()).as("%s", reply).isEqualTo("CONNECTED");
    return this;
  }

  void call(String head) throws IOException {
    call(head, "");
  }

  /** Writes a frame, and waits for its receipt. */
  void call(String head, String body) throws IOException {
    write(head + " receipt:" + ++receipts, body);
    Reply reply = response();
    assertThat(reply.command() + " " + reply.header("receipt-id"))
        .as("%s", reply)
        .isEqualTo("RECEIPT " + receipts);
  }

  /** Writes a frame, and returns the text of the error that it causes. */
  String rejected(String head) throws IOException {
    write(head + " receipt:bad", "");
    Reply reply = response();
    assertThat(reply.command() + " " + reply.header("receipt-id")).isEqualTo("ERROR bad");
    return reply.body();
  }

  /** Returns the next frame that is not a message. */
  Reply response() throws IOException {
    Reply reply = read();
    for (; reply.command().equals("MESSAGE"); reply = read()) {
      messages.add(reply);
    }
    return reply;
  }

  Reply message() throws IOException {
    Reply reply = messages.isEmpty() ? read() : messages.remove();
    assertThat(reply.command()).as("%s", reply).isEqualTo("MESSAGE");
    return reply;
  }

  List<String> bodies(int count) throws IOException {
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < count) {
      bodies.add(message().body());
    }
    return bodies;
  }

  /** Waits for the server to close the connection. */
  String rest() throws IOException {
    return new String(in.readAllBytes(), UTF_8);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  private Reply read() throws IOException {
    String command = line();
    while (command.isEmpty()) {
      command = line();
    }
    List<String> lines = new ArrayList<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      lines.add(line);
    }
    String length = new Reply(command, lines, "").header("content-length");
    byte[] body = in.readNBytes(length.isEmpty() ? 0 : Integer.parseInt(length));
    assertThat(in.read()).isZero();
    return new Reply(command, lines, new String(body, UTF_8));
  }

  private String line() throws IOException {
    var line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new IOException("the server closed the connection");
      }
      line.write(next);
    }
    return line.toString(UTF_8);
  }
}
