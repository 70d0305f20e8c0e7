package dev.funes.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** What a client sends in the {@code authorization} header of each call. */
sealed interface AuthorizationHeader {
  /**
   * Returns the header's current value.
   *
   * @throws IllegalStateException if a token is not available; the message contains no secret
   */
  String header();

  record Password(String user, String password) implements AuthorizationHeader {
    public Password {
      if (user.isEmpty() || user.contains(":")) {
        throw new IllegalArgumentException("user: must not be empty or contain ':'");
      }
      if (password.isEmpty()) {
        throw new IllegalArgumentException("password: must not be empty");
      }
    }

    @Override
    public String header() {
      byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
      return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    @Override
    public String toString() {
      return "user " + user;
    }
  }

  record Token(Supplier<String> supplier) implements AuthorizationHeader {
    /** The syntax of RFC 6750. */
    private static final Pattern SYNTAX = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    @Override
    public String header() {
      String token;
      try {
        token = supplier.get();
      } catch (RuntimeException e) {
        throw new IllegalStateException("the token supplier failed", e);
      }
      if (token == null || !SYNTAX.matcher(token.strip()).matches()) {
        throw new IllegalStateException("the token is empty or is not a bearer token");
      }
      return "Bearer " + token.strip();
    }

    @Override
    public String toString() {
      return "token";
    }
  }
}
