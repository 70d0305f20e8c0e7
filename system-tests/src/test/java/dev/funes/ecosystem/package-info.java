/** Runs Kafka Streams, Kafka Connect and MirrorMaker 2 as processes against real nodes. */
package dev.funes.ecosystem;
