package dev.funes.identity;

import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link PeerIdentity} as one line of {@code key=value} words, for headers and files. Readers
 * ignore unknown keys.
 */
public final class IdentityText {
  /** The gRPC header, on both the Raft port and the client port. */
  public static final String HEADER = "funes-identity";

  private IdentityText() {}

  public static String encode(PeerIdentity identity) {
    return String.join(
        " ",
        "cluster=" + identity.cluster(),
        "uuid=" + identity.uuid(),
        "predecessor=" + identity.predecessor(),
        "node=" + encodeNodes(List.of(identity.node())),
        "stage=" + identity.stage(),
        "directories="
            + join(
                identity.directories().entrySet(),
                each ->
                    each.getKey()
                        + "/"
                        + each.getValue().dataId()
                        + "/"
                        + each.getValue().seenMillis()),
        "downtimes="
            + join(identity.downtimes(), each -> each.fromMillis() + "/" + each.toMillis()));
  }

  /** Throws {@link IllegalArgumentException} if the text is malformed. */
  public static PeerIdentity decode(String text) {
    Map<String, String> values = new HashMap<>();
    split(text, " ", "=", 2).forEach(pair -> values.put(pair[0], pair[1]));
    UnaryOperator<String> value = key -> values.getOrDefault(key, "");
    List<NodeEndpoint> node = decodeNodes(value.apply("node"));
    if (node.size() != 1 || text.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("an identity is one line with one node");
    }
    Map<NodeId, PeerIdentity.Directory> directories = new HashMap<>();
    for (String[] each : split(value.apply("directories"), ",", "/", 3)) {
      directories.put(
          new NodeId(Integer.parseInt(each[0])),
          new PeerIdentity.Directory(each[1], Long.parseLong(each[2])));
    }
    return new PeerIdentity(
        value.apply("cluster"),
        value.apply("uuid"),
        value.apply("predecessor"),
        node.getFirst(),
        PeerIdentity.Stage.valueOf(value.apply("stage")),
        directories,
        split(value.apply("downtimes"), ",", "/", 2).stream()
            .map(
                each -> new PeerIdentity.Downtime(Long.parseLong(each[0]), Long.parseLong(each[1])))
            .toList());
  }

  static String encodeNodes(List<NodeEndpoint> nodes) {
    return join(
        nodes,
        each ->
            each.id()
                + "/"
                + each.host()
                + "/"
                + each.clientPort()
                + "/"
                + each.raftPort()
                + "/"
                + each.zone());
  }

  static List<NodeEndpoint> decodeNodes(String text) {
    return split(text, ",", "/", 5).stream()
        .map(each ->
            new NodeEndpoint(
                new NodeId(Integer.parseInt(each[0])),
                each[1],
                Integer.parseInt(each[2]),
                Integer.parseInt(each[3]),
                each[4]))
        .toList();
  }

  private static <T> String join(Collection<T> items, Function<T, String> text) {
    return items.stream().map(text).collect(Collectors.joining(","));
  }

  private static List<String[]> split(String text, String items, String fields, int fieldCount) {
    List<String[]> all =
        Stream.of(text.split(items, -1))
            .filter(item -> !item.isEmpty())
            .map(item -> item.split(fields, fieldCount))
            .toList();
    if (all.stream().anyMatch(each -> each.length != fieldCount)) {
      throw new IllegalArgumentException("a field of the identity is missing");
    }
    return all;
  }
}
