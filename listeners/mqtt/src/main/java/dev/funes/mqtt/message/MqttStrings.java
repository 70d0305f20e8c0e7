package dev.funes.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * The strings that MQTT clients accept. They close their connection when a topic or property has a
 * control character or a noncharacter, so no publisher may make them receive one.
 */
final class MqttStrings {
  static final int BYTES_MAX = 65_535;

  private MqttStrings() {}

  static boolean isAllowed(int codePoint) {
    return !Character.isISOControl(codePoint)
        && Character.getType(codePoint) != Character.SURROGATE
        && (codePoint < 0xFDD0 || codePoint > 0xFDEF)
        && (codePoint & 0xFFFE) != 0xFFFE;
  }

  static boolean isValid(String text) {
    return text.codePoints().allMatch(MqttStrings::isAllowed);
  }

  /** Returns null unless the bytes are such a string in UTF-8. */
  static @Nullable String decode(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length > BYTES_MAX || !isUtf8(bytes)) {
      return null;
    }
    String text = new String(bytes, UTF_8);
    return isValid(text) ? text : null;
  }

  static boolean isUtf8(byte[] bytes) {
    return ByteBufUtil.isText(Unpooled.wrappedBuffer(bytes), UTF_8);
  }
}
