/** A gRPC proxy between clients and nodes that drops, duplicates, delays or falsifies messages. */
@NullMarked
package dev.funes.chaos.proxy;

import org.jspecify.annotations.NullMarked;
