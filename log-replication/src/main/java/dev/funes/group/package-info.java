/**
 * The replicated state of a consumer group: its members, their partition assignments and any
 * pending offset reset. These are plain values. The group coordinator computes the next state; the
 * apply step stores it and validates offset commits against it.
 */
@NullMarked
package dev.funes.group;

import org.jspecify.annotations.NullMarked;
