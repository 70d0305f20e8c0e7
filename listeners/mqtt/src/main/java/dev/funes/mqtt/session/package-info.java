/** The publishes, subscriptions and deliveries of one connected client. */
@NullMarked
package dev.funes.mqtt.session;

import org.jspecify.annotations.NullMarked;
