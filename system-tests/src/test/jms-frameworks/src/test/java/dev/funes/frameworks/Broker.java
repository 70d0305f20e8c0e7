package dev.funes.frameworks;

import jakarta.jms.ConnectionFactory;
import java.net.URI;
import java.util.UUID;
import org.apache.qpid.jms.JmsConnectionFactory;

/** The broker under test, whose HOST:PORT is in the system property {@code broker}. */
final class Broker {
  static final URI ADDRESS = URI.create("amqp://" + System.getProperty("broker"));
  static final long PATIENCE_MILLIS = 20_000;

  private Broker() {}

  static ConnectionFactory connectionFactory() {
    return new JmsConnectionFactory(ADDRESS);
  }

  static String unusedName() {
    return "test-" + UUID.randomUUID();
  }
}
