package dev.funes.cli.replay;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.Admin;
import dev.funes.client.Cut;
import dev.funes.client.GroupInfo;
import dev.funes.client.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Resolves {@code bookmark:NAME} and {@code bookmark:GROUP/NAME}. */
final class BookmarkCut {
  private BookmarkCut() {}

  /**
   * The group had read nothing of a partition that the bookmark lacks, so that stays at its start.
   */
  static Cut resolve(Admin admin, String text, Cut start) {
    int slash = text.lastIndexOf('/');
    String name = text.substring(slash + 1);
    List<String> groups =
        slash >= 0
            ? List.of(text.substring(0, slash))
            : admin.listGroups().stream().map(GroupInfo::name).toList();
    SortedMap<String, Map<TopicPartition, Long>> found = new TreeMap<>();
    for (String group : groups) {
      admin.bookmarks(group).stream()
          .filter(bookmark -> bookmark.name().equals(name))
          .flatMap(bookmark -> bookmark.offsets().stream())
          .filter(each -> start.offsets().containsKey(each.partition()))
          .forEach(each ->
              found
                  .computeIfAbsent(group, _ -> new HashMap<>(start.offsets()))
                  .put(each.partition(), each.offset()));
    }
    if (found.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          Terminal.printable("no bookmark '%s' has offsets in these topics".formatted(text)),
          "funes offsets bookmarks GROUP",
          null);
    } else if (found.size() > 1) {
      throw new CommandFailure(
          ExitCode.USAGE,
          Terminal.printable(
              "the groups %s each have a bookmark '%s'; write bookmark:GROUP/%2$s"
                  .formatted(String.join(", ", found.keySet()), name)));
    }
    return Cut.of(found.firstEntry().getValue());
  }
}
