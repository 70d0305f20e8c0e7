/**
 * Migrates the stored data of earlier releases once, before a node serves clients. No other package
 * knows how those releases stored their objects.
 */
@NullMarked
package dev.funes.broker.migration;

import org.jspecify.annotations.NullMarked;
