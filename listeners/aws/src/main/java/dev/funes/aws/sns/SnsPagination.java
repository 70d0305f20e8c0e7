package dev.funes.aws.sns;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.aws.api.ActionResult;
import dev.funes.aws.api.CollectionShape;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Splits a sorted list into pages. A token is the key of the last item, so it never expires. */
final class SnsPagination {
  private static final int ITEMS_MAX = 100;

  private SnsPagination() {}

  static <T> ActionResult of(
      Optional<String> token,
      String member,
      List<T> sorted,
      Function<T, String> key,
      Function<T, ActionResult> item) {
    String after = token.map(SnsPagination::decode).orElse("");
    List<T> rest =
        sorted.stream().dropWhile(each -> key.apply(each).compareTo(after) <= 0).toList();
    ActionResult page =
        new ActionResult()
            .put(
                CollectionShape.members(member), rest.stream().limit(ITEMS_MAX).map(item).toList());
    if (rest.size() > ITEMS_MAX) {
      page.put(
          "NextToken",
          Base64.getUrlEncoder()
              .withoutPadding()
              .encodeToString(key.apply(rest.get(ITEMS_MAX - 1)).getBytes(UTF_8)));
    }
    return page;
  }

  private static String decode(String token) {
    try {
      return new String(Base64.getUrlDecoder().decode(token), UTF_8);
    } catch (IllegalArgumentException e) {
      throw SnsErrors.invalid("NextToken must be one from an earlier response");
    }
  }
}
