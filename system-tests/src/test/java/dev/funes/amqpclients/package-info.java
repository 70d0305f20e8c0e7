/**
 * Runs unmodified RabbitMQ clients as separate processes. The programs are in {@code
 * src/test/amqp-clients}.
 */
package dev.funes.amqpclients;
