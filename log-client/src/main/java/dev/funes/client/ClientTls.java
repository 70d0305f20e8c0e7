package dev.funes.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS context of a client. New connections use renewed files. Thread-safe. */
final class ClientTls {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

  private final ClientSecurity security;
  private List<String> fileStamps;
  private SslContext context;

  /** Throws {@link IllegalArgumentException} if a file cannot be used. */
  ClientTls(ClientSecurity security) {
    this.security = security;
    this.fileStamps = stamps(security);
    this.context = load(security);
  }

  /** While changed files are invalid, as they are during a renewal, the old ones stay in use. */
  synchronized SslContext context() {
    List<String> stamps = stamps(security);
    if (!stamps.equals(fileStamps)) {
      fileStamps = stamps;
      try {
        context = load(security);
      } catch (IllegalArgumentException e) {
        LOG.warn("keeping the previous TLS certificates: {}", e.getMessage());
      }
    }
    return context;
  }

  /** Retries the calls that a node rejects on a channel whose context has been replaced since. */
  ClientInterceptor retryAfterRenewal(SslContext used) {
    return new ClientInterceptor() {
      @Override
      @SuppressWarnings("ReferenceEquality")
      public <Q, R> ClientCall<Q, R> interceptCall(
          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new RenewableCall<>(
            next.newCall(method, options), method, "certificate", () -> context() != used);
      }
    };
  }

  private static SslContext load(ClientSecurity security) {
    // gRPC verifies the host name on every connection.
    SslContextBuilder builder = GrpcSslContexts.forClient().protocols("TLSv1.3", "TLSv1.2");
    if (security.ca() != null) {
      builder.trustManager(PemFiles.certificates(security.ca()));
    }
    if (security.identity() != null) {
      List<X509Certificate> chain = PemFiles.certificates(security.identity().certificate());
      builder.keyManager(PemFiles.privateKey(security.identity().key(), chain.getFirst()), chain);
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  private static List<String> stamps(ClientSecurity security) {
    ClientSecurity.CertificateFiles identity = security.identity();
    Stream<Path> own =
        identity == null ? Stream.of() : Stream.of(identity.certificate(), identity.key());
    return Stream.concat(Stream.ofNullable(security.ca()), own)
        .map(Path::toFile)
        .map(file -> file.lastModified() + "/" + file.length())
        .toList();
  }
}
