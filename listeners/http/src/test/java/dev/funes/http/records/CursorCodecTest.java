package dev.funes.http.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.record.TimeWindow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CursorCodecTest {
  private final CursorCodec cursors = new CursorCodec(120_000);

  @Test
  void anyNodeReadsASmallCursorAndRejectsEveryTruncationOfIt() {
    ReadCursor cursor =
        new ReadCursor(
            7,
            true,
            false,
            List.of(new OffsetSpan(2, 5, 1L << 40), new OffsetSpan(9, 0, 0)),
            TimeWindow.of(5L, null));
    String text = cursors.format(cursor);

    assertThat(new CursorCodec(0).parse("cursor", text)).isEqualTo(cursor);
    for (int length = 0; length < text.length(); length++) {
      String part = text.substring(0, length);
      assertThatThrownBy(() -> cursors.parse("cursor", part)).hasMessageContaining("not a cursor");
    }
  }

  @Test
  void aLargeCursorIsShortAndExpiresWhenNewerOnesDisplaceIt() {
    String first = cursors.format(large(1));
    String second = cursors.format(large(2));

    assertThat(first).hasSizeLessThan(50);
    assertThat(cursors.parse("cursor", first)).isEqualTo(large(1));
    cursors.format(large(3));
    assertThat(cursors.parse("cursor", first)).isEqualTo(large(1));
    assertThatThrownBy(() -> cursors.parse("cursor", second)).hasMessageContaining("too old");
  }

  private static ReadCursor large(long topicId) {
    return new ReadCursor(
        topicId,
        false,
        true,
        IntStream.range(0, 10_000)
            .mapToObj(each -> new OffsetSpan(each, 1L << 30, OffsetSpan.OPEN))
            .toList(),
        TimeWindow.ALL);
  }
}
