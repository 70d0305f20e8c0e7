package dev.funes.server.definitions;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.AlterAccountsResponse;
import dev.funes.security.SecurityView;
import dev.funes.server.config.ConfigSection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plans the users and permissions of RabbitMQ's definitions. It never leaves out an entry if a user
 * would then have more than the file allows.
 */
final class RabbitUsers {
  private static final List<String> SECTIONS = List.of("users", "topic_permissions", "permissions");

  /** The changes take effect in this order, and a topic permission confines a permission. */
  private static final Comparator<AccountEntry> ORDER =
      Comparator.comparing((AccountEntry each) -> !each.isUser())
          .thenComparing(each -> !each.update().getGrant().hasExchange());

  /** Hashing them takes CPU time, and the management API runs any number of imports at once. */
  private static final int PASSWORDS_MAX = 500;

  private final ClusterAccess cluster;
  private final Plan plan;
  private final SecurityView view;

  RabbitUsers(ClusterAccess cluster, Plan plan) {
    this.cluster = cluster;
    this.plan = plan;
    this.view = cluster.view().security();
  }

  /** For an import into one virtual host. */
  void ignore(ConfigSection file) {
    if (SECTIONS.stream().anyMatch(section -> !RabbitFormat.entries(file, section).isEmpty())) {
      plan.warn(
          "users and permissions are not imported into one vhost; send the file to /api/definitions");
    }
  }

  void read(ConfigSection file) {
    List<AccountEntry> entries =
        effective(new CertificateUsers(cluster, plan).rename(entries(file)));
    BrokerError obstacle = RabbitHosts.obstacle(cluster);
    if (obstacle != null) {
      entries.forEach(
          each -> plan.at(each.source(), () -> skip(each, obstacle, each.mayRestrict(view))));
    } else if (!entries.isEmpty()) {
      requireFewPasswords(entries);
      plan(valid(entries));
    }
  }

  private void requireFewPasswords(List<AccountEntry> entries) {
    long count =
        entries.stream().filter(each -> !each.update().getPut().getPassword().isEmpty()).count();
    if (!plan.isReviewed() && count > PASSWORDS_MAX) {
      throw Plan.invalid(
          "at most %d users may have a password instead of a password_hash, but %d do"
              .formatted(PASSWORDS_MAX, count));
    }
  }

  private List<AccountEntry> entries(ConfigSection file) {
    List<AccountEntry> entries = new ArrayList<>();
    for (String section : SECTIONS) {
      for (ConfigSection source : RabbitFormat.entries(file, section)) {
        plan.at(
            source,
            () -> {
              Map<String, @Nullable Object> fields = FileValues.typed(source.mapping());

              for (AccountUpdate update : cluster.rules().account(section, fields)) {
                entries.add(
                    new AccountEntry(source, update, section.equals("users") && update.hasGrant()));
              }
            });
      }
    }
    return entries;
  }

  /** As in RabbitMQ, the last entry for a user or permission counts. */
  private List<AccountEntry> effective(List<AccountEntry> entries) {
    Map<List<?>, AccountEntry> byId = new LinkedHashMap<>();
    entries.forEach(each -> byId.put(each.id(), each));
    List<AccountEntry> effective = new ArrayList<>();
    for (AccountEntry entry : byId.values()) {
      if (!entry.isInline() || !view.users().containsKey(entry.user())) {
        effective.add(entry);
      } else if (!entry.isUnchangedIn(view)) {
        plan.warn(
            Plan.leftOut(
                entry.source(),
                entry.shown(),
                "as in RabbitMQ, it counts only for a new user; list it under 'permissions'"));
      }
    }
    effective.sort(ORDER);
    return effective;
  }

  /** Leaves out new users that are invalid, and the permissions of missing users. */
  private List<AccountEntry> valid(List<AccountEntry> entries) {
    boolean allValid = problem(entries.stream().filter(AccountEntry::isUser).toList()) == null;
    Set<String> users = new HashSet<>(view.users().keySet());
    List<AccountEntry> valid = new ArrayList<>();
    for (AccountEntry entry : entries) {
      BrokerError problem;
      if (entry.isUser()) {
        problem = allValid ? null : problem(List.of(entry));
      } else {
        problem =
            users.contains(entry.user())
                ? null
                : BrokerErrors.invalid("user", "user %s does not exist".formatted(entry.user()));
      }
      if (problem == null) {
        users.add(entry.user());
        valid.add(entry);
      } else {
        plan.at(entry.source(), () -> skip(entry, problem, entry.existsIn(view)));
      }
    }
    return valid;
  }

  private void plan(List<AccountEntry> entries) {
    var predicted = AlterAccountsResponse.newBuilder();
    plan.at(0, "users", () -> predicted.mergeFrom(predict(entries)));
    predicted.getWarningsList().forEach(plan::warn);
    var identities = new DistinctIdentities(cluster, plan, entries);
    List<AccountEntry> changed = new ArrayList<>();
    for (int index : predicted.getChangedList()) {
      AccountEntry entry = entries.get(index);
      plan.at(
          entry.source(),
          () -> {
            if (identities.accepts(entry)) {
              changed.add(entry);
              plan.change(
                  entry.existsIn(view) ? "alter" : "create",
                  entry.kind(),
                  entry.name(),
                  entry.details());
            }
          });
    }
    if (!changed.isEmpty()) {
      plan.at(0, "users", () -> plan.step(Plan.Phase.USERS, () -> alter(changed, false)));
    }
  }

  private @Nullable BrokerError problem(List<AccountEntry> users) {
    try {
      var _ = predict(users);
      return null;
    } catch (BrokerException e) {
      if (e.error().code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      return e.error();
    }
  }

  private AlterAccountsResponse predict(List<AccountEntry> entries) {
    var response = AlterAccountsResponse.newBuilder();
    ClusterAccess.await(() -> alter(entries, true).thenAccept(response::mergeFrom));
    return response.build();
  }

  private CompletableFuture<AlterAccountsResponse> alter(
      List<AccountEntry> entries, boolean dryRun) {
    var request =
        AlterAccountsRequest.newBuilder()
            .setSkipSuperUsers(true)
            .setDryRun(dryRun)
            .addAllUpdates(entries.stream().map(AccountEntry::update).toList());
    return cluster.broker().security().alterAccounts(cluster.context(), request.build());
  }

  private void skip(AccountEntry entry, BrokerError reason, boolean mayRestrict) {
    if (mayRestrict) {
      throw Plan.rejected(entry.shown(), reason);
    }
    plan.skip(entry.source(), entry.shown(), reason);
  }
}
