package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Share;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HomeNamespace;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.ShellCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Builds PERMISSION_DENIED errors that name the role, mode or ACL entry responsible and the
/// command that would grant access. They show only paths that the caller can reach.
public final class Denials {
  private static final int MAX_DEPTH = 64;
  private static final int MAX_PATH_LENGTH = 1_024;
  private static final String SNAPSHOTS = ".snapshots";

  private Denials() {}

  /// The reason for a denial, and the command that removes it, in which `%s` stands for the path.
  private record Cause(String reason, Function<String, ShellCommand> command) {}

  static RejectedException denied(String explanation) {
    return new RejectedException(ErrorCode.PERMISSION_DENIED, explanation);
  }

  /// Refuses the visitor of a share link, who must learn neither paths nor the names of users.
  public static RejectedException ofLink() {
    return denied("the link does not give access to this");
  }

  /// Explains why the caller lacks the permissions in `bits` on an inode.
  public static RejectedException of(StateReader live, Caller caller, Inode inode, int bits) {
    if (caller.link().isPresent()) {
      return ofLink();
    }
    StateReader state = live.forHistory();
    if (!inode.id().isLive()) {
      return denied(
          "reading a snapshot or file version requires permission on the file and its directories"
              + " both at that time and now");
    }
    Optional<Ancestry> reachable =
        Ancestry.of(state, inode.namespace(), inode.id(), MAX_DEPTH)
            .flatMap(it -> it.lowestReachable(state, caller));
    if (reachable.filter(it -> it.inode().id().equals(inode.id())).isPresent()) {
      return describe(live, caller, inode, bits, path(state, reachable.get()));
    }
    // A directory was addressed by ID, and the caller does not get as far by path.
    return inode.isDirectory() && reachable.isPresent()
        ? describe(
            state,
            caller,
            reachable.get().inode(),
            Permissions.EXECUTE,
            path(state, reachable.get()))
        : describe(live, caller, inode, bits, Optional.empty());
  }

  private static Optional<String> path(StateReader state, Ancestry ancestry) {
    return state.get(Namespace.key(ancestry.inode().namespace())).map(ancestry::path);
  }

  private static RejectedException describe(
      StateReader state, Caller caller, Inode inode, int bits, Optional<String> path) {
    Optional<String> shown = path.filter(it -> it.length() <= MAX_PATH_LENGTH);
    Cause cause =
        cause(caller, inode, Acls.entries(state, inode.namespace(), inode.extras().acl()), bits);
    if (inode.ownership().uid() != caller.uid()
        && Privacy.isPrivate(state, inode)
        && ShareCoverage.of(state, inode).grantees().stream().anyMatch(caller::is)) {
      String letters = inode.isDirectory() ? "rx" : "r";
      cause =
          new Cause(
              "it is private (mode %04o)".formatted(inode.ownership().mode()),
              it -> ShellCommand.of("skerry chmod g+%s %s", letters, it));
    }
    return denied(
        "%s needs %s on %s, but %s; its owner, %s, can run: %s"
            .formatted(
                caller.names().user(caller.uid()),
                symbols(bits),
                shown.orElse(inode.isDirectory() ? "a directory" : "the file"),
                cause.reason(),
                caller.names().user(inode.ownership().uid()),
                cause.command().apply(shown.orElse("PATH"))));
  }

  private static ShellCommand share(String path, String user, boolean write) {
    return write
        ? ShellCommand.of("skerry share add %s %s --write", path, user)
        : ShellCommand.of("skerry share add %s %s --read", path, user);
  }

  /// Never suggests sharing a whole home directory.
  private static String advisedPath(String path) {
    return path.matches("/" + HomeNamespace.NAME + "/[^/]+") ? path + "/FOLDER" : path;
  }

  private static Cause cause(Caller caller, Inode inode, List<Acl.Entry> acl, int bits) {
    Inode.Ownership ownership = inode.ownership();
    int mode = ownership.mode();
    String letters = symbols(bits).replace("-", "");
    if (caller.uid() == ownership.uid()) {
      return new Cause(
          modeGives(mode, "the owner", mode >> 6),
          path -> ShellCommand.of("skerry chmod u+%s %s", letters, path));
    }
    String user = caller.names().of(Share.Grantee.user(caller.uid()));
    int wanted = bits | Permissions.READ | (inode.isDirectory() ? Permissions.EXECUTE : 0);
    Function<String, ShellCommand> setfacl =
        path -> ShellCommand.of("skerry setfacl -m %s:%s %s", user, symbols(wanted), path);
    Function<String, ShellCommand> grant =
        inode.isDirectory()
            ? path -> share(advisedPath(path), user, (bits & Permissions.WRITE) != 0)
            : setfacl;
    Optional<Acl.Entry> decisive = decisiveEntry(caller, ownership, acl, bits);
    if (decisive.isEmpty()) {
      boolean member = acl.isEmpty() && caller.isInGroup(ownership.gid());
      String whom = member ? "the group " + caller.names().group(ownership.gid()) : "others";
      return new Cause(modeGives(mode, whom, member ? mode >> 3 : mode), grant);
    }
    Acl.Entry entry = decisive.get();
    String text =
        (entry.tag().isNamed()
                ? caller.names().of(new Share.Grantee(entry.tag(), entry.id()))
                : "group:")
            + ":"
            + symbols(entry.permissions());
    return (entry.permissions() & bits) == bits
        ? new Cause(
            "the ACL entry mask::%s (mode %04o) limits %s"
                .formatted(symbols(mode >> 3), mode, text),
            path -> ShellCommand.of("skerry chmod g+%s %s", letters, path))
        : new Cause(
            "the ACL entry " + text + " applies", entry.permissions() == 0 ? setfacl : grant);
  }

  /// Returns the caller's named user entry, or else the group entry that comes closest to `bits`.
  private static Optional<Acl.Entry> decisiveEntry(
      Caller caller, Inode.Ownership ownership, List<Acl.Entry> acl, int bits) {
    return acl.stream()
        .filter(Share.Grantee.user(caller.uid())::isNamedBy)
        .findFirst()
        .or(() ->
            acl.stream()
                .filter(it -> it.tag() != Acl.Tag.USER)
                .filter(
                    it -> caller.isInGroup(it.tag() == Acl.Tag.GROUP ? it.id() : ownership.gid()))
                .max(Comparator.comparingInt(it -> it.permissions() & bits)));
  }

  private static String modeGives(int mode, String whom, int bits) {
    return "its mode %04o gives %s %s".formatted(mode, whom, symbols(bits));
  }

  /// Explains that an operation needs a role throughout the namespace.
  static RejectedException ofNamespaceRole(
      Caller caller, Namespace namespace, NamespaceRole needed) {
    if (caller.isConfined()) {
      return denied(
          "the credential is limited to one directory, but the operation applies to all of /"
              + namespace.name());
    }
    String user = caller.names().of(Share.Grantee.user(caller.uid()));
    return ofRole(
        caller,
        namespace,
        needed,
        ShellCommand.of("skerry namespace grant %s %s %s", namespace.name(), user, needed));
  }

  /// Explains that neither the namespace role nor a share allows reading or writing at a target.
  ///
  /// @param requested the requested path below the root, as far as it is known
  public static RejectedException ofRole(
      Caller caller, Namespace namespace, NamespaceRole needed, List<String> requested) {
    if (caller.link().isPresent()) {
      return ofLink();
    }
    if (caller.isConfined() && caller.grants().confers(needed)) {
      return denied(
          ("the credential is limited to one directory in /%s; this is outside it, or the directory"
                  + " has been deleted, or %s lacks this access to it")
              .formatted(namespace.name(), caller.names().user(caller.uid())));
    }
    // A snapshot cannot be shared, so the advice names the current directory.
    List<String> names =
        requested.indexOf(SNAPSHOTS) == 0 ? requested.stream().skip(2).toList() : requested;
    // Looking up whether the last name is a directory would reveal that it exists.
    String path =
        "/"
            + namespace.name()
            + "/"
            + String.join("/", names.size() > 1 ? names.subList(0, names.size() - 1) : names);
    String directory = names.isEmpty() || path.length() > MAX_PATH_LENGTH ? "DIRECTORY" : path;
    String user = caller.names().of(Share.Grantee.user(caller.uid()));
    return ofRole(
        caller, namespace, needed, share(directory, user, needed != NamespaceRole.READER));
  }

  private static RejectedException ofRole(
      Caller caller, Namespace namespace, NamespaceRole needed, ShellCommand command) {
    return denied(
        ("the %s role in /%s is required, but %s has the role %s%s; the namespace's owner,"
                + " %s, can run: %s")
            .formatted(
                needed,
                namespace.name(),
                caller.names().user(caller.uid()),
                Permissions.userRole(caller, namespace),
                caller.grants().hasShares() ? " and no share that allows this here" : "",
                caller.names().user(namespace.uid()),
                command));
  }

  private static String symbols(int bits) {
    return ((bits & Permissions.READ) != 0 ? "r" : "-")
        + ((bits & Permissions.WRITE) != 0 ? "w" : "-")
        + ((bits & Permissions.EXECUTE) != 0 ? "x" : "-");
  }
}
