/** RabbitMQ's virtual hosts, and the tags and permissions of its users. */
@NullMarked
package dev.funes.broker.host;

import org.jspecify.annotations.NullMarked;
