/** The REST API of Confluent's Schema Registry, at the root of the HTTP port. */
@NullMarked
package dev.funes.http.registry;

import org.jspecify.annotations.NullMarked;
