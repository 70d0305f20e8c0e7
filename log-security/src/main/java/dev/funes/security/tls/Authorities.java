package dev.funes.security.tls;

import dev.funes.time.ClusterTime;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Builds trust managers, and explains their failures. */
public final class Authorities {
  /** What the JDK passes to a trust manager under TLS 1.3. */
  static final String AUTH_TYPE = "UNKNOWN";

  private Authorities() {}

  /** The innermost message, because the outer ones repeat it with the names of JDK classes. */
  public static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? String.valueOf(failure.getMessage()) : reason(cause);
  }

  /** Like {@link #trusting(List)}, but judges the validity of certificates by cluster time. */
  static X509TrustManager trusting(List<X509Certificate> authorities, ClusterTime time) {
    return new DatedTrustManager(authorities, () -> List.of(time.possibleTimes().getFirst()));
  }

  /**
   * Until the other nodes have confirmed this node's clock, also trusts what was valid at the last
   * known time. Only for this node's own files, and for asking the other nodes for the time.
   */
  static X509TrustManager trustingBeforeComparison(
      List<X509Certificate> authorities, ClusterTime time) {
    return new DatedTrustManager(authorities, time::possibleTimes);
  }

  /** Trusts these authorities and no others. */
  public static X509TrustManager trusting(List<X509Certificate> authorities) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate authority : authorities) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the JDK cannot create a trust manager", e);
    }
  }
}
