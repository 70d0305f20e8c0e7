package dev.funes.amqp.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WireTest {
  private static final Map<String, Field> TABLE =
      Map.of(
          "text", Field.of("ü"),
          "list",
              Field.array(List.of(Field.VOID, Field.table(Map.of("n", Field.number('u', -1))))));
  private static final ContentHeader HEADER =
      new ContentHeader(
          5,
          Map.of(
              Property.HEADERS, Field.table(TABLE),
              Property.PRIORITY, Field.number('B', 200),
              Property.TIMESTAMP, Field.number('T', 1),
              Property.APP_ID, Field.of("app")));

  @Test
  void integersHaveTheSignOfTheirType() {
    assertThat("bsUIlLBui".chars().mapToLong(type -> Field.number((char) type, -1).asLong()))
        .containsExactly(-1L, -1L, -1L, -1L, -1L, -1L, 255L, 65_535L, 4_294_967_295L);
  }

  @Test
  void everyTruncationOfAHeaderIsAnError() {
    byte[] whole = HEADER.write().toBytes();
    assertThat(ContentHeader.read(whole)).isEqualTo(HEADER);
    for (int length = 0; length < whole.length; length++) {
      byte[] part = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> ContentHeader.read(part)).isInstanceOf(AmqpException.class);
    }
  }

  @Test
  void everyChangedByteGivesAHeaderOrAProtocolError() {
    byte[] whole = HEADER.write().toBytes();
    for (int i = 0; i < whole.length * 256; i++) {
      byte[] changed = whole.clone();
      changed[i / 256] = (byte) i;
      Throwable failure = catchThrowable(() -> ContentHeader.read(changed).write());
      assertThat(failure == null || failure instanceof AmqpException).as("change %d", i).isTrue();
    }
  }

  @Test
  void nestingIsLimited() {
    Field nested = Field.VOID;
    for (int depth = 1; depth < WireReader.DEPTH_MAX; depth++) {
      nested = Field.array(List.of(nested));
    }
    Field deepest = Field.table(Map.of("a", nested));
    Field tooDeep = Field.table(Map.of("a", deepest));

    assertThat(deepest.asTable()).containsEntry("a", nested);
    assertThatThrownBy(tooDeep::asTable).hasMessageContaining("nested at most 32 deep");
  }

  @Test
  void aShortStringIsCutBetweenCharactersAndMustBeUtf8() {
    byte[] cut = new WireWriter().string("ü".repeat(200)).toBytes();

    assertThat(new WireReader(cut).string()).isEqualTo("ü".repeat(127));
    assertThatThrownBy(() -> new WireReader(new byte[] {1, -1}).string())
        .hasMessageContaining("not valid UTF-8");
  }

  @Test
  void aFrameIsReadOnlyWhenItIsComplete() {
    ByteBuf whole = Unpooled.buffer();
    Frame.writeBody(whole, 3, new byte[] {1, 2, 3}, 10);

    for (int length = 0; length < 10; length++) {
      assertThat(Frame.read(whole.slice(0, length), 10)).isNull();
    }
    assertThat(Frame.read(whole, 10).payload()).containsExactly(1, 2);
    assertThat(Frame.read(whole, 10).payload()).containsExactly(3);
  }
}
