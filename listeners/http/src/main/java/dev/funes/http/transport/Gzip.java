package dev.funes.http.transport;

import dev.funes.http.web.WebResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Compresses text responses for clients that accept it. */
final class Gzip {
  private static final int BODY_BYTES_MIN = 1 << 10;
  private static final int BUFFER_BYTES = 8 << 10;
  private static final Pattern TEXT =
      Pattern.compile("text/.*|application/(vnd.schemaregistry.*\\+)?json.*|image/svg.*");

  /** A weight of 0 means "not acceptable". */
  private static final Pattern ACCEPTED = Pattern.compile("(?i)gzip(;q=[0.]*+[1-9][0-9.]*+)?");

  private Gzip() {}

  static WebResponse.Full apply(WebResponse.Full response, String acceptEncoding) {
    if (response.body().length < BODY_BYTES_MIN
        || !TEXT.matcher(response.headers().getOrDefault("Content-Type", "")).matches()) {
      return response;
    }
    WebResponse.Full plain = response.withHeader("Vary", "Accept-Encoding");
    if (Stream.of(acceptEncoding.replace(" ", "").split(","))
        .noneMatch(ACCEPTED.asMatchPredicate())) {
      return plain;
    }
    return new WebResponse.Full(plain.status(), plain.headers(), compress(plain.body()))
        .withHeader("Content-Encoding", "gzip");
  }

  private static byte[] compress(byte[] body) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new FastGzip(compressed)) {
      out.write(body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
