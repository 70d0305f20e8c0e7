/** Topic sessions: their rows, takeover between connections, wills and expiry. */
@NullMarked
package dev.funes.gateway.session;

import org.jspecify.annotations.NullMarked;
