/**
 * The {@code funes topic} commands, which create, list, describe, alter, trim and delete topics
 * through the admin client.
 */
@NullMarked
package dev.funes.cli.topic;

import org.jspecify.annotations.NullMarked;
