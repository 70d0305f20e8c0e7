/** Delivers the messages of exchanges to the URLs that have subscribed to them. */
@NullMarked
package dev.funes.gateway.webhook;

import org.jspecify.annotations.NullMarked;
