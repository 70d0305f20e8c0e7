package dev.funes.aws.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.fuzz.FuzzTarget;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** The URL of a signed SQS or SNS request, a NUL and its Authorization header. */
public final class SignatureTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    String credential = "Credential=K/20300102/r/sqs/aws4_request";
    return FuzzTarget.utf8(
        "/a/../b?c=%41\0AWS4-HMAC-SHA256 "
            + credential
            + ", SignedHeaders=host;x-amz-date, Signature=0",
        "/?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Date=20300102T030405Z&X-Amz-Expires=9&X-Amz-SignedHeaders=host&X-Amz-Signature=0&X-Amz-"
            + credential);
  }

  @Override
  public void parse(byte[] input) {
    HttpRequest request;
    try {
      request =
          new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, FuzzTarget.head(input));
      request.headers().set("X-Amz-Date", "20300102T030405Z");
      byte[] authorization = FuzzTarget.tail(input);
      if (authorization.length > 0) {
        request.headers().set("Authorization", new String(authorization, ISO_8859_1));
      }
    } catch (IllegalArgumentException rejectedByNetty) {
      return;
    }
    try {
      SignedRequest signed = SignedRequest.of(request, input);
      if (signed != null) {
        assertThat(signed.isSignedWith("secret")).isFalse();
        signed.signature().requireCurrent(Instant.EPOCH);
      }
    } catch (AuthenticationException rejected) {
      // The response to a malformed signature.
    }
  }
}
