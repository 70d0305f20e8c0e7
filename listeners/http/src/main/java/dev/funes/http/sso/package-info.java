/** The console sessions of single sign-on, which are valid on every node. */
@NullMarked
package dev.funes.http.sso;

import org.jspecify.annotations.NullMarked;
