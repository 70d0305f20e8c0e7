package dev.funes.security;

import java.util.Locale;

/** The tags of RabbitMQ's users that have an effect. */
public enum UserTag {
  MANAGEMENT,
  POLICYMAKER,
  MONITORING,
  ADMINISTRATOR,
  IMPERSONATOR;

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean isImpliedBy(String tag) {
    return tag.equals(text())
        || (this != IMPERSONATOR && tag.equals(ADMINISTRATOR.text()))
        || (this == MANAGEMENT
            && (tag.equals(POLICYMAKER.text()) || tag.equals(MONITORING.text())));
  }
}
