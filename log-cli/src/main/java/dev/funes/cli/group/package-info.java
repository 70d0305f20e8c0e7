/**
 * The {@code funes group} commands. They show the members and lag of consumer groups, pause, resume
 * and delete groups, and evict members.
 */
@NullMarked
package dev.funes.cli.group;

import org.jspecify.annotations.NullMarked;
