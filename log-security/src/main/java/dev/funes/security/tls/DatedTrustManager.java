package dev.funes.security.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Validates chains as the JDK does, but at cluster time. With the machine's wrong clock, a node
 * would reject every other node, and could not learn the right time from them. Thread-safe.
 */
final class DatedTrustManager implements X509TrustManager {
  private final Set<TrustAnchor> anchors;
  private final Supplier<List<Instant>> times;

  private interface Check {
    void run(X509TrustManager manager) throws CertificateException;
  }

  /**
   * @param times one or two times, of which a chain must be valid at one
   */
  DatedTrustManager(List<X509Certificate> authorities, Supplier<List<Instant>> times) {
    this.anchors =
        authorities.stream().map(each -> new TrustAnchor(each, null)).collect(Collectors.toSet());
    this.times = times;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    atAnyTime(manager -> manager.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    atAnyTime(manager -> manager.checkServerTrusted(chain, authType));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return anchors.stream().map(TrustAnchor::getTrustedCert).toArray(X509Certificate[]::new);
  }

  private void atAnyTime(Check check) throws CertificateException {
    List<Instant> times = this.times.get();
    try {
      check.run(at(times.getFirst()));
    } catch (CertificateException e) {
      if (times.size() == 1) {
        throw e;
      }
      check.run(at(times.getLast()));
    }
  }

  private X509TrustManager at(Instant instant) {
    try {
      PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, null);
      parameters.setDate(Date.from(instant));
      // The JDK's trust manager follows this property only if it is given no parameters.
      parameters.setRevocationEnabled(Boolean.getBoolean("com.sun.net.ssl.checkRevocation"));
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(new CertPathTrustManagerParameters(parameters));
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK cannot create a trust manager", e);
    }
  }
}
