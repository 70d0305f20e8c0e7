package dev.funes.security.device;

import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPRequestSender;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import dev.funes.security.device.DeviceFlowException.Kind;
import dev.funes.security.token.JwksUrl;
import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends requests to one provider, and explains their failures. Thread-safe. */
record ProviderCalls(String issuer, HTTPRequestSender http) {
  private static final int TOO_MANY_REQUESTS = 429;

  /** One of Nimbus' parsers. */
  @FunctionalInterface
  interface Parser<T> {
    T parse(HTTPResponse response) throws ParseException;
  }

  AuthorizationServerMetadata discover() throws DeviceFlowException {
    URI document = URI.create(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration");
    HTTPResponse response = send(new HTTPRequest(HTTPRequest.Method.GET, document));
    var metadata =
        parse(
            "the discovery request",
            response,
            body -> AuthorizationServerMetadata.parse(body.getBody()));
    if (!metadata.getIssuer().getValue().equals(issuer)) {
      throw failure(Kind.INVALID, "names another issuer: " + metadata.getIssuer());
    }
    return metadata;
  }

  /** Checks that what is sent to a URL is as well protected as a request to the issuer. */
  URI checked(String name, @Nullable URI url) throws DeviceFlowException {
    if (url == null) {
      throw failure(Kind.INVALID, "has no " + name + ", which the device flow needs");
    }
    try {
      URI parsed = JwksUrl.parse(url.toASCIIString());
      if ("https".equalsIgnoreCase(parsed.getScheme()) || issuer.startsWith("http:")) {
        return parsed;
      }
    } catch (IllegalArgumentException _) {
      // Reported below.
    }
    throw failure(Kind.INVALID, "has a " + name + " that is not an https URL");
  }

  HTTPResponse send(HTTPRequest request) throws DeviceFlowException {
    request.setAccept("application/json");
    try {
      return request.send(http);
    } catch (IOException e) {
      throw failure(Kind.UNAVAILABLE, String.valueOf(e.getMessage()));
    }
  }

  /** Parses a response that must be a success. */
  <T> T parse(String request, HTTPResponse response, Parser<T> parser) throws DeviceFlowException {
    requireSuccess(request, response);
    try {
      return parser.parse(response);
    } catch (ParseException | RuntimeException _) {
      // The parser's message may quote a token.
      throw failure(Kind.INVALID, "sent an invalid response to " + request);
    }
  }

  void requireSuccess(String request, HTTPResponse response) throws DeviceFlowException {
    if (response.indicatesSuccess()) {
      return;
    }
    int status = response.getStatusCode();
    if (status >= HTTPResponse.SC_SERVER_ERROR || status == TOO_MANY_REQUESTS) {
      throw failure(Kind.UNAVAILABLE, "is unavailable (HTTP " + status + ")");
    }
    ErrorObject error = ErrorObject.parse(response);
    String code = Objects.requireNonNullElse(error.getCode(), "HTTP " + status);
    String description = error.getDescription() == null ? "" : " (" + error.getDescription() + ")";
    throw failure(Kind.INVALID, "rejected " + request + ": " + code + description);
  }

  /** Returns OAuth's error code, or an empty string. */
  static String errorOf(HTTPResponse response) {
    return response.indicatesSuccess()
        ? ""
        : Objects.requireNonNullElse(ErrorObject.parse(response).getCode(), "");
  }

  DeviceFlowException failure(Kind kind, String problem) {
    return new DeviceFlowException(kind, "the identity provider " + issuer + " " + problem);
  }
}
