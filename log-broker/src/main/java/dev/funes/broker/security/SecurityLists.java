package dev.funes.broker.security;

import dev.funes.proto.v1.AclFilter;
import dev.funes.proto.v1.ListAclsResponse;
import dev.funes.proto.v1.ListPage;
import dev.funes.proto.v1.ListRolesResponse;
import dev.funes.proto.v1.ListUsersResponse;
import dev.funes.security.Acl;
import dev.funes.security.AclSelector;
import dev.funes.security.Role;
import dev.funes.security.RoleMember;
import dev.funes.security.SecurityView;
import dev.funes.security.User;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists users, access rules and roles. It builds messages only for the requested page. */
record SecurityLists(SecurityView view, ListPage page) {
  ListUsersResponse.Builder users() {
    Collection<User> found = matching(view.users().values(), user -> Stream.of(user.name()));
    return ListUsersResponse.newBuilder()
        .setTotal(found.size())
        .addAllUsers(
            paged(found)
                .map(user ->
                    UserMessages.toInfo(
                        user.name(), user, view.rules().ofPrincipal(user.name()).size()))
                .toList());
  }

  ListAclsResponse rules(AclSelector selector) {
    Collection<Acl> selected =
        selector.equals(AclMessages.toSelector(AclFilter.getDefaultInstance()))
            ? view.acls()
            : view.rules().select(List.of(selector)).stream().sorted().toList();
    Collection<Acl> found =
        matching(selected, rule -> Stream.of(rule.principal(), rule.resourceName()));
    return ListAclsResponse.newBuilder()
        .setTotal(found.size())
        .addAllRules(paged(found).map(AclMessages::toProto).toList())
        .build();
  }

  ListRolesResponse roles(
      @Nullable RoleMember member, @Nullable AclSelector selector, boolean isSummary) {
    Function<Role, Collection<Acl>> rules =
        role -> selector == null ? role.rules().all() : role.rules().select(List.of(selector));
    List<Role> selected =
        view.roles().all().stream()
            .filter(role -> member == null || role.members().contains(member))
            .filter(role -> selector == null || !rules.apply(role).isEmpty())
            .toList();
    Collection<Role> found =
        matching(
            selected,
            role ->
                Stream.concat(
                    Stream.of(role.name()), role.members().stream().map(RoleMember::name)));
    return ListRolesResponse.newBuilder()
        .setTotal(found.size())
        .addAllRoles(
            paged(found)
                .map(role ->
                    isSummary
                        ? RoleMessages.summary(role)
                        : RoleMessages.toInfo(role, rules.apply(role)))
                .toList())
        .build();
  }

  private <T> Collection<T> matching(Collection<T> all, Function<T, Stream<String>> names) {
    String part = page.getSearch().toLowerCase(Locale.ROOT);
    return part.isEmpty()
        ? all
        : all.stream()
            .filter(each ->
                names.apply(each).anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(part)))
            .toList();
  }

  private <T> Stream<T> paged(Collection<T> sorted) {
    return sorted.stream()
        .skip(Integer.toUnsignedLong(page.getOffset()))
        .limit(page.getLimit() == 0 ? sorted.size() : Integer.toUnsignedLong(page.getLimit()));
  }
}
