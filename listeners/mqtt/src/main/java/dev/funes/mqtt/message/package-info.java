/** Maps MQTT topics and properties to those of the gateway's messages. */
@NullMarked
package dev.funes.mqtt.message;

import org.jspecify.annotations.NullMarked;
