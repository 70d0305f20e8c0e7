package dev.funes.broker.host;

import com.google.re2j.Pattern;
import dev.funes.broker.PrintableText;
import dev.funes.filter.NamePattern;
import dev.funes.proto.v1.VirtualHostPermission;
import dev.funes.security.HostPermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the expressions of a {@link HostPermission} in linear time. As in RabbitMQ, an
 * expression matches any part of a name, byte by byte, and an empty one means {@code ^$}.
 * Thread-safe.
 */
public final class PermissionPatterns {
  private static final int CHARS_MAX = 2_000;

  private static final int CACHED_INSTRUCTIONS_MAX = 200_000;

  private static final Map<String, NamePattern> CACHE = new ConcurrentHashMap<>();
  private static final AtomicLong CACHED_INSTRUCTIONS = new AtomicLong();

  private PermissionPatterns() {}

  /** Returns why a permission cannot be enforced exactly, or null if it can. */
  public static @Nullable String problem(HostPermission permission) {
    HostPermission.Key key = permission.key();
    List<String> fields = List.of("configure", "write", "read");
    List<String> expressions =
        List.of(permission.configure(), permission.write(), permission.read());
    for (int i = 0; i < fields.size(); i++) {
      String expression = expressions.get(i);
      String problem =
          expression.length() > CHARS_MAX
              ? "it has more than " + CHARS_MAX + " characters"
              : problem(key.isTopic() ? expand(expression, "u", "v", "c") : expression);
      if (problem != null) {
        return "the %s permission '%s' %sin vhost '%s' cannot be enforced: %s"
            .formatted(
                fields.get(i),
                PrintableText.of(expression, 100),
                key.isTopic() ? "on exchange '" + key.exchange() + "' " : "",
                key.virtualHost(),
                problem);
      }
    }
    return null;
  }

  public static HostPermission fromProto(VirtualHostPermission proto) {
    return new HostPermission(
        new HostPermission.Key(
            proto.getVirtualHost(), proto.hasExchange() ? proto.getExchange() : null),
        proto.hasExchange() ? "" : proto.getConfigure(),
        proto.getWrite(),
        proto.getRead());
  }

  public static VirtualHostPermission toProto(HostPermission permission) {
    var proto =
        VirtualHostPermission.newBuilder()
            .setVirtualHost(permission.key().virtualHost())
            .setConfigure(permission.configure())
            .setWrite(permission.write())
            .setRead(permission.read());
    Optional.ofNullable(permission.key().exchange()).ifPresent(proto::setExchange);
    return proto.build();
  }

  static boolean matches(String expression, String name) {
    if (expression.equals(HostPermission.ALL)) {
      return true;
    }
    NamePattern test = CACHE.get(expression);
    if (test == null) {
      try {
        test = compile(expression);
      } catch (IllegalArgumentException e) {
        return false; // The values of its variables have made it too large.
      }
      if (CACHED_INSTRUCTIONS.addAndGet(test.instructions()) > CACHED_INSTRUCTIONS_MAX) {
        CACHED_INSTRUCTIONS.set(0);
        CACHE.clear();
      }
      CACHE.put(expression, test);
    }
    return test.matches(name);
  }

  /** Replaces only the variable for the user's name. */
  public static String withUser(String expression, String user) {
    return expression.replace("{username}", Pattern.quote(user));
  }

  /** Replaces the variables of a topic permission. Their values match only themselves. */
  static String expand(String expression, String user, String virtualHost, String clientId) {
    if (!expression.contains("{")) {
      return expression;
    }
    // Quoting escapes braces, so a value cannot contain another variable.
    String expanded = withUser(expression, user).replace("{vhost}", Pattern.quote(virtualHost));
    return clientId.isEmpty() ? expanded : expanded.replace("{client_id}", Pattern.quote(clientId));
  }

  private static @Nullable String problem(String expression) {
    try {
      var _ = compile(expression);
      return null;
    } catch (IllegalArgumentException e) {
      return "it " + e.getMessage();
    }
  }

  private static NamePattern compile(String expression) {
    return NamePattern.ofPermission(expression.isEmpty() ? "^$" : expression);
  }
}
