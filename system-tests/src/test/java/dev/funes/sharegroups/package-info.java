/**
 * Tests the dead-letter topics of Kafka's share groups, which need both the Kafka listener and the
 * gateway.
 */
package dev.funes.sharegroups;
