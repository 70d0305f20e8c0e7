package dev.funes.http.management;

import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.JsonFields;
import dev.funes.gateway.RabbitAccounts;
import dev.funes.proto.v1.AccountUpdate;
import dev.funes.proto.v1.AlterAccountsRequest;
import dev.funes.proto.v1.VirtualHost;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the virtual hosts, users and permissions of a definitions file. The constructor checks
 * them, and changes nothing.
 */
final class AccountsImport {
  private static final Logger LOG = LoggerFactory.getLogger(AccountsImport.class);

  /** Hashing as many passwords takes well below the time that a request waits for the broker. */
  private static final int PASSWORDS_MAX = 500;

  private final ManagementCall call;
  private final List<Runnable> hosts = new ArrayList<>();
  private final AlterAccountsRequest.Builder accounts =
      AlterAccountsRequest.newBuilder().setSkipSuperUsers(true);
  private final List<String> warnings = new ArrayList<>();

  AccountsImport(ManagementCall call, JsonFields file) {
    this.call = call;
    List<AccountUpdate> updates = RabbitAccounts.updates(file);
    if (call.hasHost()) {
      VirtualHost host = RabbitAccounts.host(call.host(), file);
      if (file.json().has("metadata") || file.json().has("default_queue_type")) {
        hosts.add(VirtualHostResource.prepare(call, host));
      }
      if (!updates.isEmpty()) {
        warnings.add(
            "users and permissions are not imported into one vhost; send the file to /api/definitions");
      }
      return;
    }
    for (JsonFields entry : file.children("vhosts")) {
      hosts.add(VirtualHostResource.prepare(call, RabbitAccounts.host(entry.text("name"), entry)));
    }
    GatewayLimits.require(
        "the number of users with a password instead of a password_hash",
        updates.stream().filter(each -> !each.getPut().getPassword().isEmpty()).count(),
        PASSWORDS_MAX);
    if (!updates.isEmpty()) {
      call.alter(accounts.addAllUpdates(updates).setDryRun(true));
    }
  }

  /** Returns the warnings. It also logs them, because few clients show the response. */
  List<String> run() {
    hosts.forEach(Runnable::run);
    if (accounts.getUpdatesCount() > 0) {
      warnings.addAll(call.alter(accounts.setDryRun(false)).getWarningsList());
    }
    warnings.forEach(warning -> LOG.warn("importing definitions: {}", warning));
    return warnings;
  }
}
