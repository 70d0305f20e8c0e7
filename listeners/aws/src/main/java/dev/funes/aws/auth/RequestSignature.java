package dev.funes.aws.auth;

import static dev.funes.aws.auth.AuthenticationException.incomplete;

import io.netty.handler.codec.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a request states about its signature, in the Authorization header or in the query.
 *
 * @param scope the date, region, service and {@code aws4_request}
 * @param timestamp as the client wrote it
 * @param validity how long after its time the request is valid
 * @param value in hexadecimal
 */
record RequestSignature(
    String keyId,
    List<String> scope,
    String timestamp,
    Instant time,
    Duration validity,
    List<String> signedHeaders,
    String value) {
  static final String ALGORITHM = "AWS4-HMAC-SHA256";
  static final String QUERY_PARAMETER = "X-Amz-Signature";

  private static final Duration SKEW_MAX = Duration.ofMinutes(15);
  private static final Duration VALIDITY_MAX = Duration.ofDays(7);
  private static final int SIGNED_HEADERS_MAX = 100;
  private static final Set<String> SERVICES = Set.of("sqs", "sns");
  private static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'")
          .withResolverStyle(ResolverStyle.STRICT)
          .withZone(ZoneOffset.UTC);

  /** Returns null if the request is not signed. Throws if the signature is malformed. */
  static @Nullable RequestSignature of(HttpHeaders headers, Map<String, List<String>> query) {
    String authorization = headers.get("Authorization");
    if (authorization != null && query.containsKey(QUERY_PARAMETER)) {
      throw incomplete(
          "a request must be signed in the Authorization header or in the query, not both");
    }
    if (authorization == null && !query.containsKey(QUERY_PARAMETER)) {
      return null;
    }
    RequestSignature signature =
        authorization == null ? ofQuery(query) : ofHeader(authorization, headers);
    // The second header selects the operation of the JSON protocol.
    for (String name : List.of("host", "x-amz-target")) {
      if (headers.contains(name) && !signature.signedHeaders.contains(name)) {
        throw incomplete("SignedHeaders must include " + name);
      }
    }
    return signature;
  }

  /** Throws unless the request is valid at this time. */
  void requireCurrent(Instant now) {
    if (now.isBefore(time.minus(SKEW_MAX)) || now.isAfter(time.plus(validity))) {
      throw new AuthenticationException(
          400,
          "RequestExpired",
          "the signature is valid from %s to %s, but the node's time is %s"
              .formatted(
                  time.minus(SKEW_MAX), time.plus(validity), now.truncatedTo(ChronoUnit.SECONDS)));
    }
  }

  private static RequestSignature ofHeader(String authorization, HttpHeaders headers) {
    String[] parts = authorization.strip().split(" +", 2);
    requireAlgorithm(parts[0]);
    Map<String, String> fields = new HashMap<>();
    for (String field : parts.length < 2 ? new String[0] : parts[1].split(",", -1)) {
      String[] pair = field.strip().split("=", 2);
      if (pair.length < 2 || fields.put(pair[0], pair[1]) != null) {
        throw incomplete("the Authorization header must list each field once, as NAME=VALUE");
      }
    }
    fields.put("X-Amz-Date", headers.get("X-Amz-Date", ""));
    return parse(fields, "", SKEW_MAX);
  }

  private static RequestSignature ofQuery(Map<String, List<String>> query) {
    Map<String, String> fields = new HashMap<>();
    query.forEach((name, values) -> fields.put(name, values.getFirst()));
    requireAlgorithm(required(fields, "X-Amz-Algorithm"));
    String seconds = fields.get("X-Amz-Expires");
    if (seconds != null
        && (!seconds.matches("[0-9]{1,6}") || Long.parseLong(seconds) > VALIDITY_MAX.toSeconds())) {
      throw incomplete("X-Amz-Expires must be 0 to " + VALIDITY_MAX.toSeconds() + " seconds");
    }
    return parse(
        fields, "X-Amz-", seconds == null ? SKEW_MAX : Duration.ofSeconds(Long.parseLong(seconds)));
  }

  private static RequestSignature parse(
      Map<String, String> fields, String prefix, Duration validity) {
    List<String> credential = List.of(required(fields, prefix + "Credential").split("/", -1));
    if (credential.size() != 5 || !credential.getLast().equals("aws4_request")) {
      throw incomplete("Credential must have the form KEY/DATE/REGION/SERVICE/aws4_request");
    }
    String timestamp = required(fields, "X-Amz-Date");
    Instant time = time(timestamp);
    if (!timestamp.startsWith(credential.get(1) + "T")) {
      throw AuthenticationException.mismatch("the date in Credential must be that of X-Amz-Date");
    }
    if (!SERVICES.contains(credential.get(3))) {
      throw AuthenticationException.mismatch("the service in Credential must be sqs or sns");
    }
    List<String> signed = List.of(required(fields, prefix + "SignedHeaders").split(";", -1));
    if (signed.size() > SIGNED_HEADERS_MAX || Set.copyOf(signed).size() < signed.size()) {
      throw incomplete(
          "SignedHeaders must list at most " + SIGNED_HEADERS_MAX + " headers, each once");
    }
    return new RequestSignature(
        credential.getFirst(),
        credential.subList(1, 5),
        timestamp,
        time,
        validity,
        signed,
        required(fields, prefix + "Signature"));
  }

  private static Instant time(String timestamp) {
    try {
      return TIMESTAMP.parse(timestamp, Instant::from);
    } catch (DateTimeParseException e) {
      throw incomplete("X-Amz-Date must have the form 20300102T030405Z");
    }
  }

  private static void requireAlgorithm(String algorithm) {
    if (!algorithm.equals(ALGORITHM)) {
      throw incomplete("the only supported signing algorithm is " + ALGORITHM);
    }
  }

  private static String required(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null || value.isEmpty()) {
      throw incomplete("the signature lacks " + name);
    }
    return value;
  }
}
