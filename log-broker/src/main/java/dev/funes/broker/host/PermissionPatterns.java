package dev.funes.broker.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.funes.broker.PrintableText;
import dev.funes.filter.ClientPatterns;
import dev.funes.proto.v1.VirtualHostPermission;
import dev.funes.security.HostPermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the expressions of a {@link HostPermission} in linear time. As in RabbitMQ, an
 * expression matches any part of a name, byte by byte, and an empty one means {@code ^$}.
 * Thread-safe.
 */
public final class PermissionPatterns {
  private static final int CHARS_MAX = 2_000;
  private static final int INSTRUCTIONS_MAX = 3_000;
  private static final int CACHED_INSTRUCTIONS_MAX = 200_000;
  private static final String EXCLUSION = "^(?!";

  private static final Map<String, Predicate<String>> CACHE = new ConcurrentHashMap<>();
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
    Predicate<String> test = CACHE.get(expression);
    if (test == null) {
      try {
        test = compile(expression);
      } catch (PatternSyntaxException | IllegalArgumentException e) {
        return false; // The values of its variables have made it too large.
      }
      CACHE.put(expression, test);
    }
    return test.test(bytes(name));
  }

  /** Replaces the variables of a topic permission. Their values match only themselves. */
  static String expand(String expression, String user, String virtualHost, String clientId) {
    if (!expression.contains("{")) {
      return expression;
    }
    // Quoting escapes braces, so a value cannot contain another variable.
    String expanded =
        expression
            .replace("{username}", Pattern.quote(user))
            .replace("{vhost}", Pattern.quote(virtualHost));
    return clientId.isEmpty() ? expanded : expanded.replace("{client_id}", Pattern.quote(clientId));
  }

  private static @Nullable String problem(String expression) {
    try {
      var _ = compile(expression);
      return null;
    } catch (PatternSyntaxException e) {
      return "it must be an RE2 expression, which has no backreferences, and no lookaround except for a leading ^(?!...)";
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  /** RE2 has no lookahead, but a leading one is common, and is the same as a second test. */
  private static Predicate<String> compile(String expression) {
    if (!expression.startsWith(EXCLUSION)) {
      Pattern pattern = pattern(expression.isEmpty() ? "^$" : expression);
      return name -> pattern.matcher(name).find();
    }
    int end = next(expression, EXCLUSION.length(), ')');
    if (end < 0 || next(expression, end + 1, '|') >= 0 || expression.contains("\\Q")) {
      throw new PatternSyntaxException("unsupported lookahead");
    }
    Pattern excluded = pattern(expression.substring(EXCLUSION.length(), end));
    Pattern rest = pattern(expression.substring(end + 1));
    return name -> !excluded.matcher(name).lookingAt() && rest.matcher(name).lookingAt();
  }

  /** Returns the position of a character outside groups and classes, or -1. */
  private static int next(String expression, int from, char wanted) {
    int depth = 0;
    int classStart = -1;
    for (int i = from; i < expression.length(); i++) {
      char c = expression.charAt(i);
      if (c == '\\') {
        i++;
      } else if (classStart >= 0) {
        if (expression.startsWith("[:", i)) {
          i = Math.max(i, expression.indexOf(":]", i) + 1);
        } else if (c == ']' && i > classStart) {
          classStart = -1;
        }
      } else if (c == wanted && depth == 0) {
        return i;
      } else if (c == '[') {
        classStart = expression.startsWith("[^", i) ? i + 2 : i + 1;
      } else if (c == '(' || c == ')') {
        depth += c == '(' ? 1 : -1;
      }
    }
    return -1;
  }

  private static Pattern pattern(String expression) {
    Pattern pattern = ClientPatterns.compile(bytes(expression), INSTRUCTIONS_MAX);
    if (CACHED_INSTRUCTIONS.addAndGet(pattern.programSize()) > CACHED_INSTRUCTIONS_MAX) {
      CACHED_INSTRUCTIONS.set(0);
      CACHE.clear();
    }
    return pattern;
  }

  private static String bytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }
}
