package dev.funes.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.cli.format.SizeFormat;
import dev.funes.cli.format.TypedBytes;
import dev.funes.client.Admin;
import dev.funes.client.ErrorCode;
import dev.funes.client.FilterCounts;
import dev.funes.client.FunesException;
import dev.funes.filter.DecodedText;
import dev.funes.filter.Filter;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code --filter} and {@code --key} of the commands that read records. */
public final class FilterOptions {
  @ArgGroup(multiplicity = "0..1")
  private @Nullable Choice choice;

  @Mixin private KeyFormatOption keyFormat = new KeyFormatOption();

  private boolean hasReported;

  @SuppressWarnings("UnusedVariable") // picocli sets the fields
  private static final class Choice {
    @Option(
        names = "--filter",
        paramLabel = "EXPR",
        description =
            "Read only records that match this expression, such as 'json.total > 100 &&"
                + " headers.source == \"web\"'. The server evaluates the filter. See docs/guide/filters.md.")
    private @Nullable String filter;

    @Option(
        names = "--key",
        paramLabel = "K",
        converter = ArgumentRules.AnyBytes.class,
        description =
            "Read only records with this key. Give a key that has a schema as --decode prints it.")
    private @Nullable String key;
  }

  /** Returns the server-side filter expression, or an empty string to match all records. */
  public String expression() {
    if (choice == null) {
      return "";
    }
    return choice.key != null
        ? Filter.keyIs(keyFormat.bytes(choice.key))
        : choice.filter == null ? "" : choice.filter;
  }

  /** Like the other method, but a JSON key also matches however its fields are laid out. */
  public String expression(Admin admin, Collection<String> topics) {
    String key = choice == null ? null : choice.key;
    if (key == null || !keyFormat.isText() || !(key.startsWith("{") || key.startsWith("\""))) {
      return expression();
    }
    Set<String> alternatives = new LinkedHashSet<>(List.of(expression()));
    for (String topic : topics) {
      normalized(admin, topic, TypedBytes.encode(key))
          .ifPresent(form -> addAlternatives(form, alternatives));
    }
    return String.join(" || ", alternatives);
  }

  /**
   * Says what {@code --filter} has left out, if nothing matched or it could not decide on some
   * records.
   */
  public void reportOnce(FilterCounts counts, long matched, PrintWriter err) {
    boolean isSuspect =
        counts.missing() + counts.failed() > 0 || (matched == 0 && counts.records() > 0);
    if (isSuspect && !hasReported && choice != null && choice.filter != null) {
      hasReported = true;
      err.println(
          "--filter read %s records: %s lacked a field or header that it needs, and %s could not be evaluated"
              .formatted(
                  SizeFormat.count(counts.records()),
                  SizeFormat.count(counts.missing()),
                  SizeFormat.count(counts.failed())));
      err.flush();
    }
  }

  /**
   * An older version may print the key differently, but has the same fields through the latest one.
   */
  private static void addAlternatives(byte[] form, Set<String> alternatives) {
    alternatives.add(Filter.keyIs(form));
    String text = new String(form, UTF_8);
    String byFields = "key_json == " + text;
    if (text.startsWith("{")
        && DecodedText.parse(form) != null
        && (String.join(" || ", alternatives) + " || " + byFields).length()
            <= Filter.EXPRESSION_CHARS_MAX) {
      alternatives.add(byFields);
    }
  }

  private static Optional<byte[]> normalized(Admin admin, String topic, byte[] key) {
    if (admin.topic(topic).keySubject() == null) {
      return Optional.empty();
    }
    try {
      byte[] framed = admin.schemas().encodeKeys(topic, List.of(key)).getFirst().value();
      return framed == null
          ? Optional.empty()
          : Optional.ofNullable(
              admin.schemas().decodeKeys(topic, List.of(framed)).getFirst().value());
    } catch (FunesException e) {
      if (e.code() == ErrorCode.PERMISSION_DENIED) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
