/** Connections, logins and keep-alive. */
@NullMarked
package dev.funes.mqtt.transport;

import org.jspecify.annotations.NullMarked;
