/**
 * Runs unmodified Kafka clients and tools as separate processes. The programs and the script that
 * installs the clients are in {@code src/test/kafka-clients}.
 */
package dev.funes.kafkaclients;
