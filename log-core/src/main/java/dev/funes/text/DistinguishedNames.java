package dev.funes.text;

import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Translates the names that Kafka and RabbitMQ give the holders of certificates. */
public final class DistinguishedNames {
  private DistinguishedNames() {}

  /**
   * Returns the common name of a distinguished name, and any other name as it is. The result is
   * empty if the common name is ambiguous.
   */
  public static Optional<String> user(String name) {
    List<Rdn> common = commonNames(name);
    if (common.isEmpty()) {
      return Optional.of(name);
    }
    return common.size() == 1
            && common.getFirst().size() == 1
            && common.getFirst().getValue() instanceof String value
            && !value.equals("*")
        ? Optional.of(value)
        : Optional.empty();
  }

  private static List<Rdn> commonNames(String name) {
    try {
      return new LdapName(name)
          .getRdns().stream().filter(each -> each.toAttributes().get("CN") != null).toList();
    } catch (InvalidNameException | IllegalArgumentException | IndexOutOfBoundsException _) {
      return List.of(); // It is not a distinguished name.
    }
  }
}
