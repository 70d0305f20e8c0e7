package dev.funes.aws.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner.AuthLocation;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Verifies what the signer of the AWS SDK signs. */
class SignedRequestTest {
  private static final String SECRET = "a+secret/of the test";
  private static final Instant NOW = Instant.parse("2030-01-02T23:59:30Z");
  private static final byte[] BODY = "{\"MessageBody\":\"größer\"}".getBytes(UTF_8);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/",
        "/000000000000/jobs.fifo",
        "/a%20b/%C3%A9~*/",
        "/a/./b/../c",
        "/?Action=SendMessage&MessageBody=a%20b%2B%26%3D%3B*~%F0%9F%98%80",
        "/?b=2&a-b=1&a=3&a=1&empty=&A=0"
      })
  void theHeaderAndTheQueryCanCarryTheSignature(String target) {
    for (AuthLocation location : AuthLocation.values()) {
      SignedRequest signed = SignedRequest.of(sign(target, location), BODY);

      assertThat(signed.signature().keyId()).isEqualTo("KEY");
      assertThat(signed.isSignedWith(SECRET)).as("%s", location).isTrue();
      assertThat(signed.isSignedWith(SECRET + "x")).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource(AuthLocation.class)
  void everyPartOfTheRequestIsCovered(AuthLocation location) {
    List<Consumer<HttpRequest>> changes =
        List.of(
            request -> request.setMethod(HttpMethod.GET),
            request -> request.setUri(request.uri().replace("/jobs", "/other")),
            request -> request.setUri(request.uri().replace("n=1", "n=2")),
            request -> request.setUri(request.uri() + "&more=1"),
            request -> request.headers().set("Host", "localhost:2"),
            request -> request.headers().set("X-Amz-Target", "AmazonSQS.PurgeQueue"),
            request -> request.headers().add("X-Note", "third"));
    for (Consumer<HttpRequest> change : changes) {
      HttpRequest request = sign("/jobs?n=1", location);
      change.accept(request);
      assertThat(SignedRequest.of(request, BODY).isSignedWith(SECRET)).as("%s", request).isFalse();
    }
    assertThat(SignedRequest.of(sign("/", location), new byte[1]).isSignedWith(SECRET)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"HEADER, 900", "QUERY_STRING, 3600"})
  void aSignatureIsValidForALimitedTime(AuthLocation location, int seconds) {
    RequestSignature signature = SignedRequest.of(sign("/", location), BODY).signature();

    signature.requireCurrent(NOW.minusSeconds(900));
    signature.requireCurrent(NOW.plusSeconds(seconds));
    assertFails(() -> signature.requireCurrent(NOW.minusSeconds(901)), "RequestExpired", "time is");
    assertFails(
        () -> signature.requireCurrent(NOW.plusSeconds(seconds + 1)), "RequestExpired", "time is");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Authorization | AWS4-HMAC-SHA256 | Basic | IncompleteSignature | algorithm
          Authorization | ' .*' | '' | IncompleteSignature | lacks Credential
          Authorization | /aws4_request | '' | IncompleteSignature | KEY/DATE
          Authorization | /sqs/ | /s3/ | SignatureDoesNotMatch | sqs or sns
          Authorization | /20300102/ | /203001/ | SignatureDoesNotMatch | date
          Authorization | host; | '' | IncompleteSignature | include host
          Authorization | host; | host;host; | IncompleteSignature | each once
          Authorization | ;x-amz-target | '' | IncompleteSignature | include x-amz-target
          Authorization | ', Signature=.*' | '' | IncompleteSignature | lacks Signature
          Authorization | $ | ', Signature=0' | IncompleteSignature | each field once
          X-Amz-Date | .+ | '' | IncompleteSignature | lacks X-Amz-Date
          X-Amz-Date | T23 | T25 | IncompleteSignature | must have the form
          """)
  void aMalformedSignatureIsExplained(
      String header, String pattern, String replacement, String code, String message) {
    HttpRequest request = sign("/", AuthLocation.HEADER);
    request.headers().set(header, request.headers().get(header).replaceFirst(pattern, replacement));

    assertFails(() -> SignedRequest.of(request, BODY), code, message);
  }

  @Test
  void aMalformedQueryIsExplained() {
    HttpRequest request = sign("/", AuthLocation.QUERY_STRING);
    String uri = request.uri();

    assertFails(
        () -> SignedRequest.of(request.setUri(uri + "&a=%zz"), BODY),
        "MalformedQueryString",
        "escape");
    assertFails(
        () -> SignedRequest.of(request.setUri(uri + "&a=1".repeat(10_000)), BODY),
        "MalformedQueryString",
        "10000");
    assertFails(
        () -> SignedRequest.of(request.setUri(uri.replace("=3600", "=604801")), BODY),
        "IncompleteSignature",
        "X-Amz-Expires");
    assertThat(SignedRequest.of(request.setUri("/?Action=ListQueues"), BODY)).isNull();
  }

  private static void assertFails(ThrowingCallable call, String code, String message) {
    assertThatThrownBy(call)
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            AuthenticationException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  private static HttpRequest sign(String target, AuthLocation location) {
    SdkHttpRequest unsigned =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.POST)
            .uri(URI.create("https://localhost:1" + target))
            .putHeader("X-Amz-Target", "AmazonSQS.SendMessage")
            .putHeader("X-Note", List.of("two   words", "second"))
            .build();
    var toSign =
        SignRequest.builder(AwsCredentialsIdentity.create("KEY", SECRET))
            .request(unsigned)
            .payload(() -> new ByteArrayInputStream(BODY))
            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sqs")
            .putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1")
            .putProperty(AwsV4HttpSigner.AUTH_LOCATION, location)
            .putProperty(HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC));
    if (location == AuthLocation.QUERY_STRING) {
      toSign.putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1));
    }
    SdkHttpRequest signed = AwsV4HttpSigner.create().sign(toSign.build()).request();
    String path = signed.encodedPath().isEmpty() ? "/" : signed.encodedPath();
    String query = signed.encodedQueryParameters().map(text -> "?" + text).orElse("");
    HttpRequest request =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, path + query);
    signed.forEachHeader((name, values) -> request.headers().add(name, values));
    return request;
  }
}
