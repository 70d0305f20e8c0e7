package dev.funes.mirror;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Which ACLs of a source can become access rules.
 *
 * @param copyable denials first, so that an interrupted copy never allows too much
 * @param omitted all other ACLs
 * @param unsafe those of the omitted ones that forbid any copy, because it could widen access
 */
record AccessRulePlan(
    List<SourceAcl> copyable, List<CheckedItem> omitted, List<CheckedItem> unsafe) {
  /** Plans the ACLs whose names and principals are not excluded. */
  static AccessRulePlan of(List<SourceAcl> acls, Set<String> excluded, Set<String> superUsers) {
    var plan = new AccessRulePlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    List<SourceAcl> selected = new ArrayList<>();
    Map<String, Set<String>> principals = new TreeMap<>();
    for (SourceAcl acl : acls) {
      if (excluded.contains(acl.name()) || excluded.contains(acl.principal())) {
        plan.omitted.add(CheckedItem.excluded(acl.name(), "named by --exclude-rule"));
      } else if (!acl.hasEquivalent()) {
        plan.omitted.add(
            CheckedItem.excluded(acl.name(), "Funes has no such resource or operation"));
      } else {
        selected.add(acl);
        acl.user()
            .ifPresent(user ->
                principals.computeIfAbsent(user, _ -> new TreeSet<>()).add(acl.principal()));
      }
    }
    selected.sort(Comparator.comparing(SourceAcl::allows).thenComparing(SourceAcl::name));
    selected.forEach(acl -> plan.add(acl, principals, superUsers));
    return plan;
  }

  private void add(SourceAcl acl, Map<String, Set<String>> principals, Set<String> superUsers) {
    String user = acl.user().orElse(null);
    if (user == null) {
      omit(
          acl,
          !acl.allows(),
          "its principal is neither a user nor a certificate with one common name");
      return;
    }
    Set<String> namesakes = principals.getOrDefault(user, Set.of());
    if (namesakes.size() > 1) {
      omit(acl, true, String.join(" and ", namesakes) + " would be the same user " + user);
    } else if (!acl.allows() && superUsers.contains(user)) {
      omit(acl, true, user + " is a super-user here, to whom no denial applies");
    } else {
      copyable.add(acl);
    }
  }

  private void omit(SourceAcl acl, boolean widensAccess, String reason) {
    CheckedItem item = rejected(acl, reason);
    omitted.add(item);
    if (widensAccess) {
      unsafe.add(item);
    }
  }

  static CheckedItem rejected(SourceAcl acl, String reason) {
    return CheckedItem.different(
        acl.name(), reason + "; --exclude-rule leaves out a rule or a principal");
  }
}
