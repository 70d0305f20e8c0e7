/** The PROXY protocol, by which a load balancer passes on the address of a client. */
@NullMarked
package dev.funes.security.proxy;

import org.jspecify.annotations.NullMarked;
