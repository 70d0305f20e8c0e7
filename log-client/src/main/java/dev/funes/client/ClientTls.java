package dev.funes.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of a client. New connections use renewed files. It prefers BoringSSL if that is
 * on the class path, because the JDK's ciphers are slow until the C2 JIT compiler has compiled
 * them. Thread-safe.
 */
final class ClientTls {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

  private static final int NATIVE_CURVE_BITS_MAX = 384;

  private final ClientSecurity security;
  private boolean prefersNative = OpenSsl.isAvailable();
  private List<String> fileStamps;
  private SslContext context;

  /** Throws {@link IllegalArgumentException} if a file cannot be used. */
  ClientTls(ClientSecurity security) {
    this.security = security;
    this.fileStamps = stamps(security);
    this.context = load(security, prefersNative);
  }

  /** While changed files are invalid, as they are during a renewal, the old ones stay in use. */
  synchronized SslContext context() {
    List<String> stamps = stamps(security);
    if (!stamps.equals(fileStamps)) {
      fileStamps = stamps;
      reload();
    }
    return context;
  }

  /**
   * Switches to the JDK after a failed handshake, because BoringSSL may not support the node's key.
   * Returns false if a retry would use the same provider.
   */
  synchronized boolean fallBack(SslContext failed) {
    if (failed instanceof JdkSslContext) {
      return false;
    }
    if (prefersNative) {
      prefersNative = false;
      reload();
    }
    return context instanceof JdkSslContext;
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

  private void reload() {
    try {
      context = load(security, prefersNative);
    } catch (IllegalArgumentException e) {
      LOG.warn("keeping the previous TLS certificates: {}", e.getMessage());
    }
  }

  private static SslContext load(ClientSecurity security, boolean prefersNative) {
    boolean usesNative = prefersNative;
    // gRPC verifies the host name on every connection.
    SslContextBuilder builder = SslContextBuilder.forClient();
    if (security.ca != null) {
      builder.trustManager(PemFiles.certificates(security.ca));
    }
    if (security.identity != null) {
      List<X509Certificate> chain = PemFiles.certificates(security.identity.certificate());
      builder.keyManager(PemFiles.privateKey(security.identity.key(), chain.get(0)), chain);
      usesNative &= isNativeKey(chain.get(0).getPublicKey());
    }
    try {
      return GrpcSslContexts.configure(builder, usesNative ? SslProvider.OPENSSL : SslProvider.JDK)
          .protocols("TLSv1.3", "TLSv1.2")
          .build();
    } catch (SSLException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /** With another key, the handshake could succeed without the client's certificate. */
  private static boolean isNativeKey(PublicKey key) {
    return key instanceof ECPublicKey ec
        ? ec.getParams().getOrder().bitLength() <= NATIVE_CURVE_BITS_MAX
        : key.getAlgorithm().equals("RSA");
  }

  private static List<String> stamps(ClientSecurity security) {
    ClientSecurity.CertificateFiles identity = security.identity;
    Stream<Path> own =
        identity == null ? Stream.of() : Stream.of(identity.certificate(), identity.key());
    return Stream.concat(Stream.ofNullable(security.ca), own)
        .map(Path::toFile)
        .map(file -> file.lastModified() + "/" + file.length())
        .toList();
  }
}
