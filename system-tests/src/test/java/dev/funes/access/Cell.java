package dev.funes.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One principal, protocol and destination of the access table. It writes and reads on separate
 * connections, because a denial may end one. One thread at a time calls it.
 */
final class Cell {
  final Account account;
  final Protocol protocol;
  final Destination destination;

  /** The bodies that the node has acknowledged. */
  final List<String> written = new ArrayList<>();

  private final SecureNode node;
  private final Login login;
  private final List<ProtocolClient> readers = new ArrayList<>();
  private final String rightsAfter;
  private String rights;

  // Null while there is no connection that the node has accepted.
  private ProtocolClient writer;
  private ProtocolClient reader;

  Cell(
      SecureNode node,
      Account account,
      Login login,
      Protocol protocol,
      Destination destination,
      String rightsBefore,
      String rightsAfter) {
    this.node = node;
    this.account = account;
    this.login = login;
    this.protocol = protocol;
    this.destination = destination;
    this.rights = rightsBefore;
    this.rightsAfter = rightsAfter;
  }

  /** Writes on the open connection, or else on a new one. */
  void write(String phase) throws IOException {
    String body = this + " " + phase;
    Throwable failure =
        catchThrowable(() -> {
          if (writer == null) {
            writer = protocol.connect(node, login, destination);
          }
          writer.send(body);
          written.add(body);
        });
    if (failure != null) {
      closeWriter();
    }
    expect("w", failure);
  }

  void writeOnOpenConnection() throws IOException {
    if (writer != null) {
      write("open");
    }
  }

  /** A client that polls meets its denial only when it reads. */
  void subscribe() throws IOException {
    Throwable failure =
        catchThrowable(() -> {
          reader = protocol.connect(node, login, destination);
          readers.add(reader);
          reader.subscribe();
        });
    if (failure != null) {
      closeReader();
      expect("r", failure);
    } else if (!mayRead()) {
      awaitDenial();
      assertThat(readers.getLast().received).isEmpty();
    }
  }

  void read(String body) {
    if (mayRead()) {
      reader.awaitMessage(body);
    }
  }

  /** Waits until the node has ended a subscription that is no longer allowed. */
  void awaitRevocation() throws IOException {
    rights = rightsAfter;
    // A subscription skips the messages that a topic permission no longer allows.
    if (reader != null && !mayRead() && account != Account.TOPIC_PERMISSION) {
      awaitDenial();
    }
  }

  /** A subscription that skips messages stays, so that a late delivery would be noticed. */
  void disconnect() throws IOException {
    closeWriter();
    if (mayRead()) {
      closeReader();
    }
    reader = null;
  }

  void assertNotLeaked(String... bodies) {
    if (!mayRead()) {
      readers.forEach(each -> assertThat(each.received).doesNotContain(bodies));
    }
  }

  @Override
  public String toString() {
    return "%s %s %s %s".formatted(account, protocol, destination.host(), destination.name());
  }

  boolean hasRights() {
    return !rights.equals("--");
  }

  private boolean mayRead() {
    return rights.contains("r");
  }

  private void awaitDenial() throws IOException {
    expect("r", reader.awaitEnd());
    closeReader();
  }

  private void expect(String right, Throwable failure) {
    if (rights.contains(right) ? failure != null : !protocol.isDenial(failure)) {
      throw new AssertionError(
          "has '%s', but '%s' ended with %s"
              .formatted(
                  rights, right, failure == null ? "success" : failure + ", " + failure.getCause()),
          failure);
    }
  }

  private void closeWriter() throws IOException {
    if (writer != null) {
      node.close(writer);
      writer = null;
    }
  }

  private void closeReader() throws IOException {
    if (reader != null) {
      node.close(reader);
      reader = null;
    }
  }
}
