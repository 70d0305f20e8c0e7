package dev.funes.http.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.http.TestHttp;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpHeaders;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One connection that sends exactly the text that a test gives it. */
final class RawHttp implements AutoCloseable {
  final Socket socket;
  private final InputStream in;

  RawHttp(int port) throws IOException {
    this(new Socket(InetAddress.getLoopbackAddress(), port));
  }

  RawHttp(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(60_000);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** The request line and the headers of an HTTP/1.1 request. */
  static String head(String methodAndPath, String... headers) {
    StringBuilder text = new StringBuilder(methodAndPath + " HTTP/1.1\r\nHost: localhost\r\n");
    List.of(headers).forEach(header -> text.append(header).append("\r\n"));
    return text + "\r\n";
  }

  void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  TestHttp.Reply exchange(String text) throws IOException {
    send(text);
    return read();
  }

  TestHttp.Reply read() throws IOException {
    TestHttp.Reply head = readHead();
    int length = (int) head.headers().firstValueAsLong("Content-Length").orElse(0);
    return new TestHttp.Reply(
        head.status(), head.headers(), new String(in.readNBytes(length), UTF_8));
  }

  TestHttp.Reply readHead() throws IOException {
    String status = readLine();
    assertThat(status).startsWith("HTTP/1.1 ");
    Map<String, List<String>> headers = new HashMap<>();
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] parts = line.split(": ", 2);
      headers.put(parts[0], List.of(parts[1]));
    }
    return new TestHttp.Reply(
        Integer.parseInt(status.substring(9, 12)), HttpHeaders.of(headers, (_, _) -> true), "");
  }

  String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.write(next);
    }
    return line.toString(UTF_8).strip();
  }

  /** Reads until the node closes the connection. */
  String readRest() throws IOException {
    return new String(in.readAllBytes(), UTF_8);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
