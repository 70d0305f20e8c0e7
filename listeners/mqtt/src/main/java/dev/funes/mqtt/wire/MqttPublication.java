package dev.funes.mqtt.wire;

import io.netty.handler.codec.mqtt.MqttProperties;

/** The content of a PUBLISH for a client. */
@SuppressWarnings("ArrayRecordComponent") // bytes without a copy; publications are not compared
public record MqttPublication(
    String topic, byte[] payload, int qos, boolean retain, MqttProperties properties) {}
