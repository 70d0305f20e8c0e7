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
  private static final Map<String, FieldValue> TABLE =
      Map.of(
          "text", FieldValue.of("ü"),
          "list",
              FieldValue.array(
                  List.of(
                      FieldValue.VOID, FieldValue.table(Map.of("n", FieldValue.number('u', -1))))));
  private static final ContentHeader HEADER =
      new ContentHeader(
          5,
          Map.of(
              AmqpProperty.HEADERS, FieldValue.table(TABLE),
              AmqpProperty.PRIORITY, FieldValue.number('B', 200),
              AmqpProperty.TIMESTAMP, FieldValue.number('T', 1),
              AmqpProperty.APP_ID, FieldValue.of("app")));

  @Test
  void integersHaveTheSignOfTheirType() {
    assertThat("bsUIlLBui".chars().mapToLong(type -> FieldValue.number((char) type, -1).asLong()))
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
    FieldValue nested = FieldValue.VOID;
    for (int depth = 1; depth < WireReader.DEPTH_MAX; depth++) {
      nested = FieldValue.array(List.of(nested));
    }
    FieldValue deepest = FieldValue.table(Map.of("a", nested));
    FieldValue tooDeep = FieldValue.table(Map.of("a", deepest));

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
    AmqpFrame.writeBody(whole, 3, new byte[] {1, 2, 3}, 0, 3, 10);

    for (int length = 0; length < 10; length++) {
      assertThat(AmqpFrame.read(whole.slice(0, length), 10)).isNull();
    }
    assertThat(AmqpFrame.read(whole, 10).payload()).containsExactly(1, 2);
    assertThat(AmqpFrame.read(whole, 10).payload()).containsExactly(3);
  }
}
