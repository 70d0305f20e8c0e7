package dev.funes.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A server that, like MinIO, lists no upload for a prefix. */
final class UnfinishedUploadsTest {
  private final List<String> aborted = new CopyOnWriteArrayList<>();
  private volatile boolean mayListAll;

  @Test
  void onlyOldUploadsUnderThePrefixAreAborted() throws IOException {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", this::respond);
    server.start();
    URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    var settings =
        new StoreSettings.S3("funes", "prod/", endpoint, "us-east-1", true, null, null, 60_000);
    long limit = Instant.parse("2005-01-01T00:00:00Z").toEpochMilli();
    try (ObjectStore store =
        new S3Store(
            settings, Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b")::get)) {
      store.discardUnfinished("tier/", limit);
      assertThat(aborted).isEmpty();

      mayListAll = true;
      store.discardUnfinished("tier/", limit);
      assertThat(aborted).containsExactly("/funes/prod/tier/old");
    } finally {
      server.stop(0);
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      if (exchange.getRequestMethod().equals("DELETE")) {
        aborted.add(exchange.getRequestURI().getPath());
        exchange.sendResponseHeaders(204, -1);
        return;
      }
      boolean hasPrefix = exchange.getRequestURI().getQuery().contains("prefix=");
      String all =
          upload("prod/tier/old", 2001)
              + upload("prod/tier/new", 2009)
              + upload("test/tier/old", 2001);
      String body =
          "<ListMultipartUploadsResult>%s</ListMultipartUploadsResult>"
              .formatted(hasPrefix ? "" : all);
      exchange.sendResponseHeaders(hasPrefix || mayListAll ? 200 : 403, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private static String upload(String key, int year) {
    return "<Upload><Key>%s</Key><UploadId>1</UploadId><Initiated>%d-01-01T00:00:00Z</Initiated></Upload>"
        .formatted(key, year);
  }
}
