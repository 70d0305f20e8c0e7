package dev.funes.server.definitions;

import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Writes YAML that reads back exactly, and has no anchors or control characters. */
final class YamlWriter {
  private static final Pattern PLAIN = Pattern.compile("[\\w/][\\w./-]*");
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}&&[^ \n]]");

  private static final int CHUNK_ENTRIES = 1_000;

  private YamlWriter() {}

  /** Writes a long section in chunks, because the library's tree is much larger than its text. */
  static String write(Map<String, Object> file) {
    StringBuilder text = new StringBuilder();
    file.forEach((key, value) -> {
      if (!(value instanceof List<?> entries) || entries.size() <= CHUNK_ENTRIES) {
        text.append(section(key, value));
        return;
      }
      text.append(key).append(":\n");
      entries.stream()
          .gather(Gatherers.windowFixed(CHUNK_ENTRIES))
          .map(chunk -> section(key, chunk))
          .forEach(chunk -> text.append(chunk, chunk.indexOf('\n') + 1, chunk.length()));
    });
    return text.toString();
  }

  private static String section(String key, Object value) {
    DumperOptions options = new DumperOptions();
    options.setSplitLines(false);
    options.setIndicatorIndent(2);
    options.setIndentWithIndicator(true);
    StringWriter text = new StringWriter();
    new Yaml(options).serialize(node(Map.of(key, value)), text);
    return text.toString();
  }

  private static Node node(@Nullable Object value) {
    return switch (value) {
      case null -> new ScalarNode(Tag.NULL, "null", null, null, ScalarStyle.PLAIN);
      case Double number ->
          new ScalarNode(Tag.FLOAT, number.toString(), null, null, ScalarStyle.PLAIN);
      case Map<?, ?> map ->
          new MappingNode(
              Tag.MAP,
              map.entrySet().stream()
                  .map(each -> new NodeTuple(node(each.getKey()), node(each.getValue())))
                  .toList(),
              FlowStyle.BLOCK);
      case List<?> list ->
          new SequenceNode(
              Tag.SEQ,
              list.stream().map(YamlWriter::node).toList(),
              list.stream().allMatch(String.class::isInstance) ? FlowStyle.FLOW : FlowStyle.BLOCK);
      case String text -> new ScalarNode(Tag.STR, text, null, null, style(text));
      default ->
          new ScalarNode(
              value instanceof Boolean ? Tag.BOOL : Tag.INT,
              value.toString(),
              null,
              null,
              ScalarStyle.PLAIN);
    };
  }

  private static ScalarStyle style(String text) {
    if (INVISIBLE.matcher(text).find()
        || text.endsWith("\n\n")
        || !text.equals(text.stripLeading())) {
      return ScalarStyle.DOUBLE_QUOTED;
    }
    if (text.contains("\n")) {
      return ScalarStyle.LITERAL;
    }
    return PLAIN.matcher(text).matches() ? ScalarStyle.PLAIN : ScalarStyle.SINGLE_QUOTED;
  }
}
