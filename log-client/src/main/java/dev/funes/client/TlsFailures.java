package dev.funes.client;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Explains the TLS failures that a retry on the same node will not fix. */
final class TlsFailures {
  private static final int CAUSES_MAX = 20;

  private TlsFailures() {}

  /** Returns null for any other failure, such as a connection that was closed. */
  static @Nullable String explain(
      @Nullable Throwable failure, ServerAddress node, ClientSecurity security) {
    List<Throwable> causes = causes(failure);
    String certificate = "the certificate of " + node;
    if (has(causes, NotSslRecordException.class, "")) {
      return node + " does not use TLS, but the client is configured for it";
    }
    if (has(causes, CertificateExpiredException.class, "")) {
      return certificate + " has expired";
    }
    if (has(causes, CertificateNotYetValidException.class, "")) {
      return certificate + " is not valid yet; check the clocks";
    }
    if (has(causes, CertPathBuilderException.class, "")
        || has(causes, CertPathValidatorException.class, "")) {
      return security.ca == null
          ? certificate + " is not trusted by the system's roots; set the cluster's CA file"
          : certificate + " was not issued by an authority in " + security.ca;
    }
    if (has(causes, CertificateException.class, "No name matching")
        || has(causes, CertificateException.class, "No subject alternative")) {
      return "%s is not valid for the host '%s'; connect to a host that it names, or issue it again"
          .formatted(certificate, node.host());
    }
    if (has(causes, CertificateException.class, "")) {
      return certificate + " was rejected: " + causes.get(causes.size() - 1).getMessage();
    }
    if (security.identity != null && isCertificateAlert(causes)) {
      return "%s rejected the client certificate %s; it has expired or is from another authority"
          .formatted(node, security.identity.certificate());
    }
    return null;
  }

  static boolean isRejectedHandshake(@Nullable Throwable failure) {
    List<Throwable> causes = causes(failure);
    return has(causes, SSLHandshakeException.class, "")
        && !has(causes, SslHandshakeTimeoutException.class, "");
  }

  private static List<Throwable> causes(@Nullable Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
        .limit(CAUSES_MAX)
        .toList();
  }

  /** BoringSSL names the alerts in upper case. */
  private static boolean isCertificateAlert(List<Throwable> causes) {
    return Stream.of("bad_certificate", "certificate_unknown", "certificate_expired", "unknown_ca")
        .flatMap(alert -> Stream.of(alert, alert.toUpperCase(Locale.ROOT)))
        .anyMatch(alert -> has(causes, SSLException.class, alert));
  }

  private static boolean has(List<Throwable> causes, Class<?> type, String text) {
    return causes.stream()
        .anyMatch(
            cause -> type.isInstance(cause) && String.valueOf(cause.getMessage()).contains(text));
  }
}
