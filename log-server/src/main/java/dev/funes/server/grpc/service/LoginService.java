package dev.funes.server.grpc.service;

import dev.funes.broker.NodeSecurity;
import dev.funes.proto.v1.DescribeLoginRequest;
import dev.funes.proto.v1.DescribeLoginResponse;
import dev.funes.proto.v1.LoginServiceGrpc;
import dev.funes.security.oidc.SingleSignOnSettings;
import dev.funes.security.tls.Pem;
import dev.funes.security.tls.TlsFileException;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells anyone the public settings of single sign-on. Thread-safe. */
final class LoginService extends LoginServiceGrpc.LoginServiceImplBase {
  /** The CA file can be renewed, but anonymous calls must not make the node parse it each time. */
  private static final long CA_CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final @Nullable SingleSignOnSettings settings;
  private String ca = "";
  private long caStaleAtNanos = System.nanoTime();

  LoginService(@Nullable NodeSecurity security) {
    var client = security == null ? null : security.singleSignOn();
    this.settings = client == null ? null : client.settings();
  }

  @Override
  public void describeLogin(
      DescribeLoginRequest request, StreamObserver<DescribeLoginResponse> responses) {
    var response = DescribeLoginResponse.newBuilder();
    if (settings != null) {
      response
          .setIssuer(settings.issuer())
          .setClientId(settings.cliClientId())
          .addAllScopes(settings.scopes())
          .setIssuerCa(certificatesIn(settings.ca()));
    }
    responses.onNext(response.build());
    responses.onCompleted();
  }

  /** Encodes the certificates again, because their file may also hold a private key. */
  private synchronized String certificatesIn(@Nullable Path file) {
    if (file != null && System.nanoTime() - caStaleAtNanos >= 0) {
      try {
        ca = Pem.certificates(file).stream().map(Pem::encode).collect(Collectors.joining());
      } catch (TlsFileException _) {
        // The last good certificates stay. The download of the issuer's keys reports the file.
      }
      caStaleAtNanos = System.nanoTime() + CA_CACHE_NANOS;
    }
    return ca;
  }
}
