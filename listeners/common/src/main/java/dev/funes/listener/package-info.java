/** What the listeners on Netty share: ports, TLS and connection limits. */
@NullMarked
package dev.funes.listener;

import org.jspecify.annotations.NullMarked;
