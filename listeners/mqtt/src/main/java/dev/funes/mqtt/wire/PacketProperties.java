package dev.funes.mqtt.wire;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperties;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the properties of MQTT 5. */
public final class PacketProperties {
  private PacketProperties() {}

  public static boolean has(MqttProperties properties, int id) {
    return properties.getProperty(id) != null;
  }

  /** Returns an integer property as an unsigned number. */
  public static long number(MqttProperties properties, int id, long absent) {
    return properties.getProperty(id) instanceof IntegerProperty found
        ? Integer.toUnsignedLong(found.value())
        : absent;
  }

  /** Like {@link #number}, for a property that the protocol does not allow to be zero. */
  public static long positive(MqttProperties properties, int id, String name, long absent) {
    if (number(properties, id, 1) == 0) {
      throw ReasonCode.PROTOCOL_ERROR.error("the " + name + " must not be 0");
    }
    return number(properties, id, absent);
  }

  public static @Nullable String text(MqttProperties properties, int id) {
    return properties.getProperty(id) instanceof StringProperty found ? found.value() : null;
  }

  public static byte @Nullable [] binary(MqttProperties properties, int id) {
    return properties.getProperty(id) instanceof BinaryProperty found ? found.value() : null;
  }

  /** Returns the user properties in their order. */
  public static List<StringPair> user(MqttProperties properties) {
    return properties.getProperty(MqttProperties.USER_PROPERTY) instanceof UserProperties found
        ? found.value()
        : List.of();
  }
}
