package io.skerry.metadata.rules.withdrawal;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The facts that some rows of one state of the root group express.
final class Facts {
  private final StateReader state;
  private final Map<AccessFact.Subject, Fact> bySubject = new LinkedHashMap<>();
  private final Map<Integer, String> users = new TreeMap<>();
  private final Map<Integer, String> groups = new TreeMap<>();

  /// @param ended what replaces `held` in a state that has nothing about its subject
  private record Fact(AccessFact held, AccessFact ended) {}

  Facts(StateReader state) {
    this.state = state;
  }

  /// Returns what has changed since an earlier state of the same rows.
  List<AccessFact> differences(Facts earlier) {
    List<AccessFact> changed = new ArrayList<>();
    earlier.bySubject.forEach((subject, fact) -> {
      if (!bySubject.containsKey(subject)) {
        changed.add(fact.ended());
      }
    });
    bySubject.forEach((subject, fact) -> {
      if (!fact.equals(earlier.bySubject.get(subject))) {
        changed.add(fact.held());
      }
    });
    return changed;
  }

  private void put(AccessFact held, AccessFact ended) {
    bySubject.put(held.subject(), new Fact(held, ended));
  }

  private void put(Function<Boolean, AccessFact> fact) {
    put(fact.apply(true), fact.apply(false));
  }

  /// Adds that the row's user or user group exists.
  void addAccount(@Nullable Row row) {
    if (row instanceof User user && !user.isMirror()) {
      put(exists -> new AccessFact.Account(false, user.name(), user.uid(), exists));
    } else if (row instanceof UserGroup group) {
      put(exists -> new AccessFact.Account(true, group.name(), group.gid(), exists));
    }
  }

  /// Adds what a user, the identity provider or one of its accounts is granted.
  void add(@Nullable Row row) {
    switch (row) {
      case User user -> addUser(user);
      case IdentityProvider provider -> addProvider(provider.settings());
      case ProviderAccount it when !it.user().isEmpty() ->
          put(
              new AccessFact.ProviderClaims(
                  it.user(), it.person().subject(), it.standing(), it.lease().claimValues()),
              new AccessFact.ProviderClaims(
                  it.user(), "", ProviderAccount.Standing.BLOCKED, List.of()));
      case null, default -> {}
    }
  }

  private void addUser(User user) {
    for (int gid : user.groups()) {
      name(true, gid)
          .ifPresent(group -> put(member -> new AccessFact.Membership(user.name(), group, member)));
    }
    if (!user.impersonatedUids().isEmpty()) {
      put(
          new AccessFact.Impersonation(user.name(), user.impersonatedUids()),
          new AccessFact.Impersonation(user.name(), List.of()));
    }
  }

  private void addProvider(ProviderSettings settings) {
    ProviderSettings.Mapping mapping = settings.mapping();
    put(
        new AccessFact.Provider(settings.issuer(), mapping.claim(), mapping.admission()),
        AccessFact.Provider.REMOVED);
    mapping.admins().forEach(value -> addRule(value, Role.ADMIN, ""));
    mapping.operators().forEach(value -> addRule(value, Role.OPERATOR, ""));
    mapping.groups().forEach(it -> addRule(it.value(), Role.USER, it.group()));
  }

  private void addRule(String value, Role role, String group) {
    put(mapped -> new AccessFact.ProviderRule(value, role, group, mapped));
  }

  void addRoles(Namespace namespace) {
    Roles roles = namespace.roles();
    addGrant(namespace, false, "", roles.defaultRole());
    roles
        .users()
        .forEach(
            (id, role) -> name(false, id).ifPresent(it -> addGrant(namespace, false, it, role)));
    roles
        .groups()
        .forEach((id, role) -> name(true, id).ifPresent(it -> addGrant(namespace, true, it, role)));
    if (roles.linksAllowed()) {
      put(allowed -> new AccessFact.Links(namespace.id(), namespace.name(), allowed));
    }
  }

  private void addGrant(Namespace namespace, boolean isGroup, String account, NamespaceRole role) {
    put(held ->
        new AccessFact.Grant(
            namespace.id(), namespace.name(), isGroup, account, held ? role : NamespaceRole.NONE));
  }

  private Optional<String> name(boolean isGroup, int id) {
    if (isGroup && groups.isEmpty()) {
      state.scanAll(UserGroup.all()).forEach(it -> groups.put(it.gid(), it.name()));
    } else if (!isGroup && users.isEmpty()) {
      state.scanAll(User.all()).stream()
          .filter(it -> !it.isMirror())
          .forEach(it -> users.put(it.uid(), it.name()));
    }
    return Optional.ofNullable((isGroup ? groups : users).get(id));
  }
}
