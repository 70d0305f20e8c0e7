package dev.funes.aws.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A request in the canonical form of AWS's Signature Version 4, with its signature. Immutable. */
final class SignedRequest {
  private static final String HMAC = "HmacSHA256";
  private static final int QUERY_PARAMETERS_MAX = 10_000;
  private static final Pattern WHITESPACE = Pattern.compile("\\s+");

  private final RequestSignature signature;
  private final String stringToSign;

  private SignedRequest(RequestSignature signature, String canonical) {
    this.signature = signature;
    // Netty decodes each byte of a header as one character.
    this.stringToSign =
        String.join(
            "\n",
            RequestSignature.ALGORITHM,
            signature.timestamp(),
            String.join("/", signature.scope()),
            sha256(canonical.getBytes(ISO_8859_1)));
  }

  /** Returns null if the request is not signed. Throws {@link AuthenticationException}. */
  static @Nullable SignedRequest of(HttpRequest request, byte[] body) {
    var target = new QueryStringDecoder(request.uri(), UTF_8, true, QUERY_PARAMETERS_MAX + 1, true);
    Map<String, List<String>> query = parameters(target);
    RequestSignature signature = RequestSignature.of(request.headers(), query);
    return signature == null
        ? null
        : new SignedRequest(
            signature,
            String.join(
                "\n",
                request.method().name(),
                path(target.rawPath()),
                query(query),
                headers(request.headers(), signature.signedHeaders()),
                String.join(";", signature.signedHeaders()),
                sha256(body)));
  }

  RequestSignature signature() {
    return signature;
  }

  /** Compares in constant time. */
  boolean isSignedWith(String secret) {
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : signature.scope()) {
      key = hmac(key, part);
    }
    String expected = HexFormat.of().formatHex(hmac(key, stringToSign));
    return MessageDigest.isEqual(expected.getBytes(UTF_8), signature.value().getBytes(UTF_8));
  }

  private static Map<String, List<String>> parameters(QueryStringDecoder target) {
    Map<String, List<String>> query;
    try {
      query = target.parameters();
    } catch (IllegalArgumentException e) {
      throw new AuthenticationException(
          400, "MalformedQueryString", "the query has an invalid escape sequence");
    }
    // The decoder ignores further parameters, which the signature would then not cover.
    if (query.values().stream().mapToInt(List::size).sum() > QUERY_PARAMETERS_MAX) {
      throw new AuthenticationException(
          400,
          "MalformedQueryString",
          "the query has more than " + QUERY_PARAMETERS_MAX + " parameters");
    }
    return query;
  }

  /** Clients sign the normalized path, and escape it a second time. */
  private static String path(String raw) {
    Deque<String> segments = new ArrayDeque<>();
    for (String segment : raw.split("/", -1)) {
      if (segment.equals("..")) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.add(escape(segment));
      }
    }
    return "/" + String.join("/", segments) + (raw.endsWith("/") && !segments.isEmpty() ? "/" : "");
  }

  private static String query(Map<String, List<String>> parameters) {
    Map<String, List<String>> sorted = new TreeMap<>();
    parameters.forEach((name, values) ->
        sorted.put(escape(name), values.stream().map(SignedRequest::escape).sorted().toList()));
    sorted.remove(RequestSignature.QUERY_PARAMETER);
    StringJoiner text = new StringJoiner("&");
    sorted.forEach((name, values) -> values.forEach(value -> text.add(name + "=" + value)));
    return text.toString();
  }

  private static String headers(HttpHeaders headers, List<String> names) {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      StringJoiner values = new StringJoiner(",");
      headers
          .getAll(name)
          .forEach(value -> values.add(WHITESPACE.matcher(value.trim()).replaceAll(" ")));
      text.append(name).append(':').append(values).append('\n');
    }
    return text.toString();
  }

  /** Escapes all but the unreserved characters of RFC 3986. */
  private static String escape(String text) {
    return URLEncoder.encode(text, UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }

  private static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }
}
