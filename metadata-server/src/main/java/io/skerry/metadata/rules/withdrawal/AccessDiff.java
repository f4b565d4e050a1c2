package io.skerry.metadata.rules.withdrawal;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.DeletedAccount;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.ActiveMasterKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Derives facts about access from a command's changes to the root group.
final class AccessDiff {
  /// The tables whose changes can withdraw access.
  static final List<Table> TABLES =
      List.of(
          Table.USER,
          Table.USER_GROUP,
          Table.NAMESPACE,
          Table.NODE,
          Table.CREDENTIAL,
          Table.TOKEN,
          Table.IDENTITY_PROVIDER,
          Table.PROVIDER_ACCOUNT,
          Table.MASTER_KEY,
          Table.SECRET);

  private final Overlay state;
  private final long nowMillis;
  private final Facts before;
  private final Facts after;
  private final List<AccessFact> events = new ArrayList<>();
  private final Set<String> revokedIds = new TreeSet<>();

  private AccessDiff(Overlay state, long nowMillis) {
    this.state = state;
    this.nowMillis = nowMillis;
    this.before = new Facts(state.forHistory());
    this.after = new Facts(state);
  }

  /// Returns the facts that the changed rows alter.
  static List<AccessFact> of(Overlay state, List<RowKey<?>> changed, long nowMillis) {
    AccessDiff diff = new AccessDiff(state, nowMillis);
    for (Optional<Row> row : state.changed(Table.REVOKED_CREDENTIAL).values()) {
      row.ifPresent(it -> diff.revokedIds.add(((RevokedCredential) it).id()));
    }
    for (RowKey<?> key : changed) {
      diff.compare(state.before(key).orElse(null), state.get(key).orElse(null));
    }
    List<AccessFact> facts = new ArrayList<>(diff.events);
    facts.addAll(diff.after.differences(diff.before));
    return facts;
  }

  private void compare(@Nullable Row old, @Nullable Row row) {
    switch (old) {
      case User user -> compareUsers(user, (User) row);
      case Node node when row instanceof Node changed -> {
        if (changed.revokedAtMillis() > node.revokedAtMillis()) {
          events.add(new AccessFact.NodeRevoked(node.name(), changed.revokedAtMillis()));
        }
      }
      case Namespace namespace when row instanceof Namespace changed ->
          compareNamespaces(namespace, changed);
      case Credential credential when row == null && revokedIds.contains(credential.id()) ->
          end(credential.id(), credential.holder(), credential.expiresAtMillis());
      case Token token when row == null && token.use().isEmpty() ->
          end(token.deviceId(), token.holder(), token.expiresAtMillis());
      case null, default -> {}
    }
    if (row instanceof ActiveMasterKey && !row.equals(old)) {
      events.add(new AccessFact.KeyChange("skerry key rotate --master"));
    }
    // A change of an account's ID neither deletes nor creates it.
    if (old == null || row == null) {
      before.addAccount(old);
      after.addAccount(row);
    }
    before.add(old);
    after.add(row);
  }

  private void end(String id, String holder, long expiresAtMillis) {
    var fact = new AccessFact.CredentialEnded(id, holder, expiresAtMillis, false, "");
    if (expiresAtMillis > nowMillis && WithdrawalLog.latest(state, fact.subject()).isEmpty()) {
      events.add(fact);
    }
  }

  private void compareUsers(User old, @Nullable User user) {
    long revokedAtMillis =
        user != null
            ? user.revokedAtMillis()
            : state
                .get(new DeletedAccount(false, old.uid(), old.name(), 0).key())
                .map(DeletedAccount::revokedAtMillis)
                .orElse(nowMillis);
    if (revokedAtMillis > old.revokedAtMillis()) {
      events.add(new AccessFact.UserRevoked(old.name(), revokedAtMillis));
    }
  }

  private void compareNamespaces(Namespace old, Namespace namespace) {
    String name = namespace.name();
    if (namespace.isErased() && !old.isErased()) {
      keyChange(ShellCommand.of("skerry key erase /%s --confirm %s", name, name));
    } else if (namespace.keyVersion() > old.keyVersion()) {
      keyChange(ShellCommand.of("skerry key rotate /%s", name));
    }
    if (!old.roles().equals(namespace.roles())) {
      before.addRoles(old);
      after.addRoles(namespace);
    }
  }

  private void keyChange(ShellCommand command) {
    events.add(new AccessFact.KeyChange(command.toString()));
  }
}
