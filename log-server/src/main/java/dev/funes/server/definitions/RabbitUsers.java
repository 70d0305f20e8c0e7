package dev.funes.server.definitions;

import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.host.PermissionPatterns;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.AlterAccountsResponse;
import dev.funes.proto.v1.VirtualHostPermission;
import dev.funes.security.HostPermission;
import dev.funes.security.SecurityView;
import dev.funes.server.config.ConfigSection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the users and permissions of RabbitMQ's definitions. It notes by name what it leaves out,
 * and never gives a user more than the file does.
 */
final class RabbitUsers {
  private record Entry(ConfigSection source, AccountUpdate update) {
    String kind() {
      return update.hasPut()
          ? "user"
          : update.getGrant().hasExchange() ? "topic permission" : "permission";
    }

    String name() {
      VirtualHostPermission grant = update.getGrant();
      return update.hasPut()
          ? update.getUser()
          : Section.inHost(
              "of "
                  + update.getUser()
                  + (grant.hasExchange() ? " on exchange " + grant.getExchange() : ""),
              grant.getVirtualHost());
    }

    List<String> userAndHost() {
      return List.of(update.getUser(), update.getGrant().getVirtualHost());
    }
  }

  private final ClusterAccess cluster;
  private final Plan plan;

  /** As in RabbitMQ, the last entry for a user or permission counts. */
  private final Map<List<?>, Entry> accepted = new LinkedHashMap<>();

  RabbitUsers(ClusterAccess cluster, Plan plan) {
    this.cluster = cluster;
    this.plan = plan;
  }

  void read(ConfigSection file) {
    List<Entry> users = entries(file, "users");
    // A topic permission confines a permission, so it comes first.
    List<Entry> permissions =
        Stream.concat(
                entries(file, "topic_permissions").stream(), entries(file, "permissions").stream())
            .toList();
    String obstacle = RabbitHosts.obstacle(cluster);
    if (obstacle != null) {
      Stream.concat(users.stream(), permissions.stream()).forEach(entry -> skip(entry, obstacle));
      return;
    }
    boolean allValid = users.isEmpty() || problem(users) == null;
    Set<String> names = users.stream().map(Entry::name).collect(Collectors.toSet());
    Set<String> skippedUsers = new HashSet<>();
    for (Entry user : users) {
      if (!accept(user, allValid ? null : problem(List.of(user)))) {
        skippedUsers.add(user.name());
      }
    }
    Set<List<String>> unconfined = new HashSet<>();
    for (Entry entry : permissions) {
      String user = entry.update.getUser();
      VirtualHostPermission grant = entry.update.getGrant();
      String problem = PermissionPatterns.problem(PermissionPatterns.fromProto(grant));
      if (skippedUsers.contains(user)
          || !(names.contains(user) || cluster.view().security().users().containsKey(user))) {
        problem = "its user is missing";
      } else if (!grant.hasExchange() && unconfined.contains(entry.userAndHost())) {
        problem = "it would allow more without its topic permission";
      }
      if (!accept(entry, problem)) {
        unconfined.add(entry.userAndHost());
      }
    }
    if (!accepted.isEmpty()) {
      plan.at(0, "users", this::plan);
    }
  }

  private void plan() {
    List<Entry> entries = List.copyOf(accepted.values());
    AlterAccountsResponse predicted = predict(entries);
    predicted.getWarningsList().forEach(plan::note);
    SecurityView current = cluster.view().security();
    List<Entry> changed = predicted.getChangedList().stream().map(entries::get).toList();
    for (Entry entry : changed) {
      AccountUpdate update = entry.update;
      HostPermission permission = PermissionPatterns.fromProto(update.getGrant());
      boolean exists =
          update.hasPut()
              ? current.users().containsKey(update.getUser())
              : current.account(update.getUser()).permissions().containsKey(permission.key());
      plan.change(exists ? "alter" : "create", entry.kind(), entry.name(), details(update));
    }
    if (!changed.isEmpty()) {
      plan.step(
          Plan.Phase.USERS,
          () ->
              cluster
                  .broker()
                  .security()
                  .alterAccounts(cluster.context(), request(changed).build()));
    }
  }

  private static List<String> details(AccountUpdate update) {
    if (update.hasPut()) {
      List<String> tags = update.getPut().getTagsList();
      return tags.isEmpty() ? List.of() : List.of("tags: " + String.join(", ", tags));
    }
    VirtualHostPermission grant = update.getGrant();
    return Stream.of(
            "configure: " + grant.getConfigure(),
            "write: " + grant.getWrite(),
            "read: " + grant.getRead())
        .skip(grant.hasExchange() ? 1 : 0)
        .toList();
  }

  private List<Entry> entries(ConfigSection file, String section) {
    List<Entry> entries = new ArrayList<>();
    for (ConfigSection source : FileValues.entries(file, section)) {
      Map<String, @Nullable Object> fields = FileValues.typed(source.mapping());
      if (fields.remove("limits") instanceof Map<?, ?> limits && !limits.isEmpty()) {
        plan.skip(source, "a limit of user " + fields.get("name"), "set a quota instead");
      }
      plan.at(
          source.mapping().line(),
          section,
          () -> entries.add(new Entry(source, cluster.rules().account(section, fields))));
    }
    return entries;
  }

  /** Returns false if there is a problem. */
  private boolean accept(Entry entry, @Nullable String problem) {
    if (problem == null) {
      accepted.put(
          List.of(entry.kind(), entry.userAndHost(), entry.update.getGrant().getExchange()), entry);
    } else {
      skip(entry, problem);
    }
    return problem == null;
  }

  private @Nullable String problem(List<Entry> users) {
    try {
      var _ = predict(users);
      return null;
    } catch (BrokerException e) {
      if (e.error().code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      return e.error().message();
    }
  }

  private AlterAccountsResponse predict(List<Entry> entries) {
    var response = AlterAccountsResponse.newBuilder();
    var request = request(entries).setDryRun(true).build();
    ClusterAccess.await(
        () ->
            cluster
                .broker()
                .security()
                .alterAccounts(cluster.context(), request)
                .thenAccept(response::mergeFrom));
    return response.build();
  }

  private static AlterAccountsRequest.Builder request(List<Entry> entries) {
    return AlterAccountsRequest.newBuilder()
        .setSkipSuperUsers(true)
        .addAllUpdates(entries.stream().map(Entry::update).toList());
  }

  private void skip(Entry entry, String reason) {
    plan.skip(entry.source, entry.kind() + " " + entry.name(), reason);
  }
}
