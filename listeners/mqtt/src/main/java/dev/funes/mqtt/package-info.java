/** The listener for MQTT clients. */
@NullMarked
package dev.funes.mqtt;

import org.jspecify.annotations.NullMarked;
