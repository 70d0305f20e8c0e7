package dev.funes.server.definitions;

import dev.funes.broker.host.PermissionPatterns;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.VirtualHostPermission;
import dev.funes.security.HostPermission;
import dev.funes.security.RabbitAccount;
import dev.funes.security.SecurityView;
import dev.funes.server.config.ConfigSection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user, permission or topic permission of RabbitMQ's definitions.
 *
 * @param isInline true for a permission within the entry of its user
 */
record AccountEntry(ConfigSection source, AccountUpdate update, boolean isInline) {
  String user() {
    return update.getUser();
  }

  boolean isUser() {
    return update.hasPut();
  }

  List<String> tags() {
    return update.getPut().getTagsList();
  }

  boolean hasPassword() {
    return !update.getPut().getPassword().isEmpty() || !update.getPut().getPasswordHash().isEmpty();
  }

  boolean hasAlgorithm(String name) {
    return update.getPut().getHashingAlgorithm().equals(name);
  }

  HostPermission permission() {
    return PermissionPatterns.fromProto(update.getGrant());
  }

  AccountEntry with(AccountUpdate.Builder changed) {
    return new AccountEntry(source, changed.build(), isInline);
  }

  List<?> id() {
    return List.of(kind(), user(), permission().key());
  }

  String kind() {
    return isUser() ? "user" : update.getGrant().hasExchange() ? "topic permission" : "permission";
  }

  String name() {
    VirtualHostPermission grant = update.getGrant();
    return isUser()
        ? user()
        : Section.inHost(
            "of " + user() + (grant.hasExchange() ? " on exchange " + grant.getExchange() : ""),
            grant.getVirtualHost());
  }

  String shown() {
    return kind() + " " + name();
  }

  List<String> details() {
    if (isUser()) {
      return tags().isEmpty() ? List.of() : List.of("tags: " + String.join(", ", tags()));
    }
    VirtualHostPermission grant = update.getGrant();
    return Stream.of(
            "configure: " + grant.getConfigure(),
            "write: " + grant.getWrite(),
            "read: " + grant.getRead())
        .skip(grant.hasExchange() ? 1 : 0)
        .toList();
  }

  boolean existsIn(SecurityView view) {
    return isUser()
        ? view.users().containsKey(user())
        : view.account(user()).permissions().containsKey(permission().key());
  }

  /** Compares tags and permissions, but no password. */
  boolean isUnchangedIn(SecurityView view) {
    RabbitAccount account = view.account(user());
    return isUser()
        ? account.tags().equals(tags())
        : permission().equals(account.permissions().get(permission().key()));
  }

  /** True if the user could keep more than the file allows, were this entry left out. */
  boolean mayRestrict(SecurityView view) {
    RabbitAccount account = view.account(user());
    return isUser()
        ? !tags().containsAll(account.tags())
        : !isUnchangedIn(view)
            && account.permission(update.getGrant().getVirtualHost(), null) != null;
  }
}
