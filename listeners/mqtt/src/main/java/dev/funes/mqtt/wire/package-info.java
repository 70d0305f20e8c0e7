/** Reads and writes MQTT packets with Netty's codec. */
@NullMarked
package dev.funes.mqtt.wire;

import org.jspecify.annotations.NullMarked;
