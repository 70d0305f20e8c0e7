package dev.funes.listener;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of a Host header.
 *
 * @param host as {@link #normalize} returns it; an IPv6 address keeps its brackets
 * @param port empty if it is the default of the scheme
 */
public record HostAuthority(String host, String port) {
  private static final Pattern FORMAT =
      Pattern.compile("([\\w.-]{1,255}|\\[[0-9a-fA-F:.]{2,45}\\])(?::(\\d{1,5}))?");
  private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

  public static Optional<HostAuthority> parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    return parts.matches()
        ? Optional.of(
            new HostAuthority(
                normalize(parts.group(1)), Objects.requireNonNullElse(parts.group(2), "")))
        : Optional.empty();
  }

  /** Converts a host name to lower case, and removes a final dot. */
  public static String normalize(String host) {
    return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host)
        .toLowerCase(Locale.ROOT);
  }

  public boolean isIpAddress() {
    return host.startsWith("[") || IPV4.matcher(host).matches();
  }
}
