/** Who sent a request: credentials, console sessions, and the checks of Host and Origin. */
@NullMarked
package dev.funes.http.session;

import org.jspecify.annotations.NullMarked;
