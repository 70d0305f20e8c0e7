/** {@code funes login}, {@code logout} and {@code token}, and the logins that profiles keep. */
@NullMarked
package dev.funes.cli.login;

import org.jspecify.annotations.NullMarked;
