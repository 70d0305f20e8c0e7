package dev.funes.testing;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** TLS for the clients of tests, from PEM files. */
public final class TestTls {
  private TestTls() {}

  public static SslContextBuilder withCertificate(Path certificate, Path key) {
    return SslContextBuilder.forClient().keyManager(certificate.toFile(), key.toFile());
  }

  public static SSLContext trusting(Path authority, SslContextBuilder client) throws SSLException {
    client.sslProvider(SslProvider.JDK).trustManager(authority.toFile());
    return ((JdkSslContext) client.build()).context();
  }
}
