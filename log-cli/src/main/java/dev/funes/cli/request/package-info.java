/**
 * {@code funes request} and {@code funes reply}: request-reply over topics. The protocol is
 * implemented by {@link dev.funes.client.Requester} and {@link dev.funes.client.Replier}. This
 * package adds input handling, shell command handlers and timeout diagnostics.
 */
@NullMarked
package dev.funes.cli.request;

import org.jspecify.annotations.NullMarked;
