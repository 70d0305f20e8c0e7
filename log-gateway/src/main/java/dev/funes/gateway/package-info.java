/**
 * The gateway's API: exchanges, queues, subscribers and sessions, independent of any protocol.
 * Listeners import only this package; the subpackages implement it.
 */
@NullMarked
package dev.funes.gateway;

import org.jspecify.annotations.NullMarked;
