package dev.funes.aws.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CreatedAccessKey;
import dev.funes.security.tls.Authorities;
import dev.funes.security.tls.Pem;
import dev.funes.server.testing.FunesCluster;
import dev.funes.time.ClockFile;
import dev.funes.time.TimeState;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner.AuthLocation;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

@Tag("cluster")
class SignatureExpiryTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(1).withSecurity().withListener("aws");

  @Test
  void aRequestThatWasSignedBeforeALongDowntimeIsRejectedDuringTheHold() throws Exception {
    CreatedAccessKey key = createKey();
    Instant stopped = Instant.now().minus(Duration.ofDays(30));
    Path raftData = CLUSTER.node(1).config().raftData();
    CLUSTER.stop(1);
    long micros = stopped.toEpochMilli() * 1_000;
    ClockFile.write(raftData, new TimeState(micros, micros, micros, -1));
    CLUSTER.restart(1);
    CLUSTER.awaitLeaders();

    for (AuthLocation location : AuthLocation.values()) {
      assertThat(listQueues(key, location, stopped)).contains("RequestExpired");
      assertThat(listQueues(key, location, Instant.now())).contains("ListQueuesResponse");
    }
  }

  private static CreatedAccessKey createKey() {
    try (Admin admin =
        Admin.open(
            ClientConfig.builder()
                .servers(CLUSTER.addresses())
                .tls(CLUSTER.caFile())
                .certificate(CLUSTER.certificateFile("admin"), CLUSTER.keyFile("admin"))
                .build())) {
      admin.security().createUser("ann", "ann's password");
      return admin.security().createAccessKey("ann");
    }
  }

  private static String listQueues(CreatedAccessKey key, AuthLocation location, Instant signedAt)
      throws Exception {
    URI url =
        URI.create(
            "https://" + CLUSTER.address("aws", 1) + "/?Action=ListQueues&Version=2012-11-05");
    SdkHttpRequest signed =
        AwsV4HttpSigner.create()
            .sign(request ->
                request
                    .identity(AwsCredentialsIdentity.create(key.key().id(), key.secret()))
                    .request(SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(url).build())
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sqs")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1")
                    .putProperty(AwsV4HttpSigner.AUTH_LOCATION, location)
                    .putProperty(
                        AwsV4HttpSigner.EXPIRATION_DURATION,
                        location == AuthLocation.HEADER ? null : Duration.ofHours(1))
                    .putProperty(
                        AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(signedAt, ZoneOffset.UTC)))
            .request();
    HttpRequest.Builder request = HttpRequest.newBuilder(signed.getUri());
    signed.forEachHeader((name, values) -> {
      if (!name.equals("Host")) {
        request.header(name, values.getFirst());
      }
    });
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(
        null, new TrustManager[] {Authorities.trusting(Pem.certificates(CLUSTER.caFile()))}, null);
    try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build()) {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
