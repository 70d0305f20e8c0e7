package dev.funes.broker;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A valid W3C trace context, which can also be read and written as AWS X-Ray's header.
 *
 * @param state the value of tracestate; empty if there is none
 */
public record TraceContext(String traceId, String spanId, int flags, String state) {
  private static final int SAMPLED = 1;
  private static final int STATE_LENGTH_MAX = 512;
  private static final int STATE_MEMBERS_MAX = 32;
  private static final int XRAY_TIME_DIGITS = 8;

  /** A version after 00 may append fields. */
  private static final Pattern PARENT =
      Pattern.compile(
          "(?!ff)([0-9a-f]{2})-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})(-.*)?");

  private static final Pattern STATE_MEMBER =
      Pattern.compile("[ \t]*([a-z0-9][a-z0-9_*/@-]{0,255}=[ -~&&[^=]]{0,255}[!-~&&[^=]][ \t]*)?");
  private static final Pattern XRAY_ID = Pattern.compile("1-([0-9a-f]{8})-([0-9a-f]{24})");
  private static final Pattern TRACE_ID = Pattern.compile("(?!0+$)([0-9a-f]{16}){1,2}");
  private static final Pattern SPAN_ID = Pattern.compile("(?!0{16})[0-9a-f]{16}");

  /** Empty if traceparent is invalid. An invalid tracestate is left out. */
  public static Optional<TraceContext> ofW3c(String traceparent, String tracestate) {
    Matcher parts = PARENT.matcher(traceparent.strip());
    boolean isFirstVersion = traceparent.strip().startsWith("00");
    if (!parts.matches() || (isFirstVersion && parts.group(5) != null)) {
      return Optional.empty();
    }
    int flags = HexFormat.fromHexDigits(parts.group(4));
    return Optional.of(
        new TraceContext(
            parts.group(2),
            parts.group(3),
            isFirstVersion ? flags : flags & SAMPLED,
            isState(tracestate) ? tracestate.strip() : ""));
  }

  /** Empty unless the header has a valid Root and Parent. */
  public static Optional<TraceContext> ofXray(String header) {
    String span = field(header, "Parent").toLowerCase(Locale.ROOT);
    int flags = field(header, "Sampled").equals("1") ? SAMPLED : 0;
    return rootOf(header)
        .filter(_ -> SPAN_ID.matcher(span).matches())
        .map(id -> new TraceContext(id, span, flags, ""));
  }

  /**
   * Reads an id as trace viewers show it: 32 or 16 hex digits, or X-Ray's form. Returns 32 digits.
   */
  public static Optional<String> parseId(String text) {
    String id = text.toLowerCase(Locale.ROOT);
    Matcher parent = PARENT.matcher(id.replaceFirst("^traceparent[:=]", "").strip());
    if (parent.matches()) {
      return Optional.of(parent.group(2));
    }
    Matcher xray = XRAY_ID.matcher(id);
    String digits = xray.matches() ? xray.group(1) + xray.group(2) : id;
    return TRACE_ID.matcher(digits).matches()
        ? Optional.of("0".repeat(32 - digits.length()) + digits)
        : Optional.empty();
  }

  /** The trace id of an X-Ray header, which need not have a Parent. */
  static Optional<String> rootOf(String header) {
    String root = field(header, "Root");
    return root.startsWith("1-") ? parseId(root) : Optional.empty();
  }

  /** The W3C headers, traceparent first. */
  public Map<String, String> w3c() {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(
        TraceHeaders.PARENT,
        "00-" + traceId + "-" + spanId + "-" + HexFormat.of().toHexDigits((byte) flags));
    if (!state.isEmpty()) {
      headers.put(TraceHeaders.STATE, state);
    }
    return headers;
  }

  public String xray() {
    return "Root=1-%s-%s;Parent=%s;Sampled=%s"
        .formatted(
            traceId.substring(0, XRAY_TIME_DIGITS),
            traceId.substring(XRAY_TIME_DIGITS),
            spanId,
            flags & SAMPLED);
  }

  private static boolean isState(String text) {
    if (text.length() > STATE_LENGTH_MAX) {
      return false;
    }
    List<String> members = List.of(text.split(",", -1));
    return members.size() <= STATE_MEMBERS_MAX
        && members.stream().allMatch(STATE_MEMBER.asMatchPredicate());
  }

  private static String field(String header, String name) {
    return Stream.of(header.split(";", -1))
        .map(String::strip)
        .filter(each -> each.startsWith(name + "="))
        .map(each -> each.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }
}
