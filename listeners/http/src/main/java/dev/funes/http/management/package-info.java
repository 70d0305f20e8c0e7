/** The part of RabbitMQ's management API that programs call. */
@NullMarked
package dev.funes.http.management;

import org.jspecify.annotations.NullMarked;
