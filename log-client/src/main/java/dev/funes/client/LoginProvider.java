package dev.funes.client;

import dev.funes.proto.v1.DescribeLoginResponse;
import java.util.List;

/** The identity provider at which people get tokens for a cluster. Immutable. */
public final class LoginProvider {
  private final DescribeLoginResponse response;

  LoginProvider(DescribeLoginResponse response) {
    this.response = response;
  }

  /** Returns the URL of the OpenID Connect provider. */
  public String issuer() {
    return response.getIssuer();
  }

  /** Returns the id of a public client that may use the device flow. */
  public String clientId() {
    return response.getClientId();
  }

  /** Returns the scopes to request. */
  public List<String> scopes() {
    return List.copyOf(response.getScopesList());
  }

  /** Returns the authorities of the provider's certificate in PEM; empty for the system's roots. */
  public String ca() {
    return response.getIssuerCa();
  }
}
