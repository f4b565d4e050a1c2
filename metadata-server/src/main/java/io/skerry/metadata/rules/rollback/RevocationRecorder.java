package io.skerry.metadata.rules.rollback;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IdRange;
import io.skerry.metadata.model.account.IdentityProvider;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.model.namespace.Share;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the recent revocations from the row changes of the root group, so that no command can
/// omit one.
public final class RevocationRecorder {
  public static final String ROTATE_MAC = "skerry key rotate --mac";

  private static final int MAX_REMEDY_CHARS = 300;

  private static final List<Table> TABLES =
      List.of(
          Table.USER,
          Table.USER_GROUP,
          Table.NAMESPACE,
          Table.NODE,
          Table.CREDENTIAL,
          Table.IDENTITY_PROVIDER,
          Table.MASTER_KEY,
          Table.SECRET);

  private final Overlay state;
  private final Caller caller;

  private RevocationRecorder(Overlay state, Caller caller) {
    this.state = state;
    this.caller = caller;
  }

  /// Records the revocations among a command's changes, and settles the lost ones that they repeat.
  ///
  /// @param signOut whether ended browser sessions are routine
  public static void apply(Overlay state, Caller caller, boolean signOut) {
    List<RowKey<?>> keys = new ArrayList<>();
    TABLES.forEach(table -> keys.addAll(state.changed(table).keySet()));
    // Data groups have copies of some of these rows, but no secrets.
    if (keys.isEmpty() || state.scan(Secret.of(Secret.Kind.MAC), 1).isEmpty()) {
      return;
    }
    RevocationRecorder recorder = new RevocationRecorder(state, caller);
    for (RowKey<?> key : keys) {
      state
          .before(key)
          .filter(row ->
              !(signOut && row instanceof Credential it && it.kind() == CredentialKind.SESSION))
          .ifPresent(row -> recorder.compare(row, state.get(key).orElse(null)));
      if (key.table() == Table.MASTER_KEY) {
        recorder.add("skerry key rotate --master", "");
      } else if (state.get(key).orElse(null) instanceof Secret secret
          && secret.kind() == Secret.Kind.MAC
          && secret.version() > 1
          && state.before(key).isEmpty()) {
        recorder.add(ROTATE_MAC, "");
      }
    }
  }

  /// Returns what stands for a shared directory in a remedy. Only the namespace's own metadata
  /// group knows the path.
  public static String pathPlaceholder(Namespace namespace, Share share) {
    return "<directory with inode %s in /%s>".formatted(share.directory(), namespace.name());
  }

  private void add(ShellCommand command) {
    add(command.toString(), "");
  }

  private void add(String command, String setting) {
    // The ellipsis makes a truncated command fail.
    String remedy =
        command.length() > MAX_REMEDY_CHARS
            ? command.substring(0, MAX_REMEDY_CHARS) + "..."
            : command;
    long timeline = state.counter(Counter.Kind.TIMELINE, 0);
    state.put(state.recentRevocations().plus(timeline, caller.isAdministrator(), remedy, setting));
    if (!state.rollback().lost().isEmpty()) {
      state.put(state.rollback().settle(it -> it.remedy().equals(remedy)));
    }
  }

  /// Adds a command whose last argument replaces that of an earlier one.
  private void assign(ShellCommand setting, Object value) {
    add(ShellCommand.of("skerry %s %s", setting, value).toString(), setting.toString());
  }

  private void compare(Row before, @Nullable Row after) {
    switch (before) {
      case User user when after instanceof User changed -> compareUsers(user, changed);
      case User user when !user.isMirror() ->
          add(ShellCommand.of("skerry user delete %s", user.name()));
      case UserGroup group when after == null && !isDeletedUser(group.name()) ->
          add(ShellCommand.of("skerry group delete %s", group.name()));
      case Namespace old when after instanceof Namespace changed -> compareNamespaces(old, changed);
      case Namespace old ->
          add(ShellCommand.of("skerry namespace delete %s --recursive", old.name()));
      case Node node
          when after instanceof Node changed
              && changed.revokedAtMillis() > node.revokedAtMillis() ->
          add(ShellCommand.of("skerry node revoke %s", node.name()));
      case Credential credential when after == null && isRevokedDirectly(credential) ->
          add(
              ShellCommand.of(
                  "skerry %s revoke %s",
                  List.of(commandOf(credential.kind()).split(" ", -1)), credential.id()));
      case IdentityProvider _ when after == null -> add(ShellCommand.of("skerry sso remove"));
      default -> {}
    }
  }

  private boolean isDeletedUser(String name) {
    return state.before(User.key(name)).isPresent() && state.get(User.key(name)).isEmpty();
  }

  /// Excludes the credentials that expired, or that end with their user or device.
  private boolean isRevokedDirectly(Credential credential) {
    return isRevokedNow(credential.id())
        && (credential.kind() == CredentialKind.DEVICE
            || !isRevokedNow(credential.terms().createdBy()));
  }

  private boolean isRevokedNow(String id) {
    return state.changed(Table.REVOKED_CREDENTIAL).values().stream()
        .anyMatch(row -> row.orElse(null) instanceof RevokedCredential it && it.id().equals(id));
  }

  private static String commandOf(CredentialKind kind) {
    return switch (kind) {
      case TOKEN -> "token";
      case DEVICE, SESSION -> "device";
      case S3_KEY -> "s3 key";
      case LINK -> "share";
      case WORKLOAD -> "workload";
    };
  }

  private void compareUsers(User before, User after) {
    String name = after.name();
    if (after.revokedAtMillis() > before.revokedAtMillis()) {
      add(
          after.isMirror()
              ? ShellCommand.of("skerry mirror revoke mirror/%s", name)
              : ShellCommand.of("skerry user revoke %s", name));
    }
    // The deletion of a group also removes its members.
    if (before.groups().stream()
        .anyMatch(gid -> !after.groups().contains(gid) && groupName(gid).isPresent())) {
      assign(
          ShellCommand.of("user groups %s", name),
          list(after.groups().stream().flatMap(gid -> groupName(gid).stream())));
    }
    if (!new LinkedHashSet<>(after.impersonatedUids()).containsAll(before.impersonatedUids())) {
      Stream<String> ranges = after.impersonatedUids().stream().map(RevocationRecorder::format);
      assign(ShellCommand.of("user impersonate %s", name), list(ranges));
    }
  }

  private static String format(IdRange range) {
    return Integer.toUnsignedString(range.first()) + '-' + Integer.toUnsignedString(range.last());
  }

  private static String list(Stream<String> items) {
    String text = items.collect(Collectors.joining(","));
    return text.isEmpty() ? "none" : text;
  }

  private void compareNamespaces(Namespace before, Namespace after) {
    String name = after.name();
    if (after.isErased() && !before.isErased()) {
      add(ShellCommand.of("skerry key erase /%s --confirm %s", name, name));
    } else if (after.keyVersion() > before.keyVersion()) {
      add(ShellCommand.of("skerry key rotate /%s", name));
    }
    Roles old = before.roles();
    Roles roles = after.roles();
    if (!roles.defaultRole().includes(old.defaultRole())) {
      assign(ShellCommand.of("namespace grant %s everybody", name), roles.defaultRole());
    }
    old.users()
        .forEach((uid, role) -> compareRoles(name, Share.Grantee.user(uid), role, roles.users()));
    old.groups()
        .forEach((gid, role) -> compareRoles(name, Share.Grantee.group(gid), role, roles.groups()));
    if (old.linksAllowed() && !roles.linksAllowed()) {
      add(ShellCommand.of("skerry namespace set %s links=forbidden", name));
    }
    old.shares().forEach(share -> compareShares(share, after));
  }

  private void compareShares(Share old, Namespace namespace) {
    NamespaceRole role =
        namespace
            .roles()
            .share(old.directory(), old.grantee())
            .map(Share::role)
            .orElse(NamespaceRole.NONE);
    if (!role.includes(old.role())) {
      String path = pathPlaceholder(namespace, old);
      granteeName(old.grantee())
          .ifPresent(grantee -> {
            ShellCommand command =
                role == NamespaceRole.NONE
                    ? ShellCommand.of("skerry share remove %s %s", path, grantee)
                    : ShellCommand.of("skerry share add %s %s --read", path, grantee);
            // The stored command has the bare placeholder, which a report replaces with the quoted
            // path.
            add(
                command.toString().replace(ShellCommand.of("%s", path).toString(), path),
                path + ' ' + grantee);
          });
    }
  }

  private void compareRoles(
      String namespace,
      Share.Grantee grantee,
      NamespaceRole old,
      Map<Integer, NamespaceRole> roles) {
    NamespaceRole role = roles.getOrDefault(grantee.id(), NamespaceRole.NONE);
    if (!role.includes(old)) {
      granteeName(grantee)
          .ifPresent(it -> assign(ShellCommand.of("namespace grant %s %s", namespace, it), role));
    }
  }

  /// Returns empty for a deleted account, whose deletion is recorded instead.
  private Optional<String> granteeName(Share.Grantee grantee) {
    if (grantee.tag() == Acl.Tag.GROUP) {
      return groupName(grantee.id()).map(name -> "group:" + name);
    }
    return state.scanAll(User.all()).stream()
        .filter(user -> user.uid() == grantee.id() && !user.isMirror())
        .map(user -> "user:" + user.name())
        .findFirst();
  }

  private Optional<String> groupName(int gid) {
    return state.scanAll(UserGroup.all()).stream()
        .filter(group -> group.gid() == gid)
        .map(UserGroup::name)
        .findFirst();
  }
}
