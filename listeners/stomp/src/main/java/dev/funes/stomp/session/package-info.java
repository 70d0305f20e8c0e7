/** The sends, subscriptions and transactions of a connected client. */
@NullMarked
package dev.funes.stomp.session;

import org.jspecify.annotations.NullMarked;
