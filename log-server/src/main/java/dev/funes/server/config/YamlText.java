package dev.funes.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.util.Arrays;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * The input of the YAML parser. The library's own reader takes quadratic time for a long word or
 * line, because it copies its lookahead for every kilobyte. Not thread-safe.
 */
final class YamlText extends StreamReader {
  private final int[] codePoints;

  YamlText(String text) {
    super(new ShortReads(text));
    codePoints = new int[text.codePointCount(0, text.length())];
    var source = text.codePoints().iterator();
    Arrays.setAll(codePoints, _ -> source.nextInt());
  }

  @Override
  public int peek(int ahead) {
    return ahead < remaining() ? codePoints[getIndex() + ahead] : 0;
  }

  @Override
  public String prefix(int length) {
    return new String(codePoints, getIndex(), Math.min(length, remaining()));
  }

  @Override
  public String prefixForward(int length) {
    String prefix = prefix(length);
    forward(length);
    return prefix;
  }

  private int remaining() {
    return codePoints.length - getIndex();
  }

  /** The library overruns its buffer if a read fills it and ends within a surrogate pair. */
  private static final class ShortReads extends StringReader {
    ShortReads(String text) {
      super(text);
    }

    @Override
    public int read(char[] buffer) throws IOException {
      return read(buffer, 0, buffer.length - 1);
    }
  }
}
