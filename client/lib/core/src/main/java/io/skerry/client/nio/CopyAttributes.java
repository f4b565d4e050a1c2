package io.skerry.client.nio;

import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Restrictions;
import io.skerry.client.Umask;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The attributes with which a copy is created, so that it is never more open than it should be.
///
/// @param candidates in order of preference; the target may refuse an owner, a group or an ACL
/// @param ordinary whether the first candidate is only a mode that a program could request
record CopyAttributes(List<EntryAttributes> candidates, boolean ordinary) {
  private static final int SET_ID_BITS = 06000;
  private static final int SETGID = 02000;

  /// Errors about ownership and ACLs, which the caller may not be able to set on the target.
  private static final Set<ErrorCode> REFUSALS =
      EnumSet.of(
          ErrorCode.NOT_PERMITTED,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.NOT_FOUND);

  /// Creates the copy, or fails without an effect.
  interface Creation {
    void run(EntryAttributes attributes) throws SkerryException;
  }

  /// A default ACL decides the permissions, unless the source has restrictions that it lacks.
  ///
  /// @param directory that of the copy
  /// @param all whether to copy times, owners, extended attributes and ACLs too
  /// @param enclosing what the directories above the original add to its restrictions
  static CopyAttributes of(
      FileSystem files,
      FileStatus original,
      FileAcls directory,
      boolean all,
      Restrictions enclosing)
      throws SkerryException {
    boolean link = original.isSymbolicLink();
    FileAcls acls =
        original.hasAcl()
            ? files.attributes().acl(original.path())
            : new FileAcls(original, List.of(), List.of());
    Restrictions restrictions =
        link ? Restrictions.NONE : files.attributes().restrictions(original).and(enclosing);
    EntryAttributes base = EntryAttributes.ofMode(acls.modeWithoutAcl() & ~SET_ID_BITS);
    if (all) {
      base =
          base.withTimes(Optional.of(original.atime()), Optional.of(original.mtime()))
              .withXattrs(link ? Map.of() : files.attributes().getAll(original.path()));
    }
    boolean defaults = !link && !directory.defaults().isEmpty();
    if (defaults && restrictions.equals(Restrictions.NONE) && inherits(acls, directory)) {
      int umask = (original.mode() & 077) == 0 ? 077 : Umask.ofProcess();
      int mode = DefaultAcl.creationMode(original.mode(), original.isDirectory(), umask);
      return new CopyAttributes(List.of(base.withMode(mode).inheriting()), !all);
    }
    List<EntryAttributes> candidates = new ArrayList<>();
    if (all || defaults) {
      EntryAttributes exact =
          base.withMode(original.mode() & ~SET_ID_BITS).withAcls(acls.access(), acls.defaults());
      if (all) {
        Optional<String> group = Optional.of(original.group());
        candidates.add(
            exact.withMode(original.mode()).withOwners(Optional.of(original.owner()), group));
        candidates.add(exact.withOwners(Optional.empty(), group));
      }
      candidates.add(exact);
    } else {
      int setgid = original.isDirectory() ? directory.status().mode() & SETGID : 0;
      base = base.withMode((base.mode() & 0777 & ~Umask.ofProcess()) | setgid);
    }
    candidates.add(base);
    candidates.replaceAll(restrictions::applyTo);
    if (!restrictions.exclusions().isEmpty()) {
      candidates.add(Restrictions.PRIVATE.applyTo(base)); // another cluster may not know the names
    }
    return new CopyAttributes(candidates, !all && !defaults && !candidates.get(0).fromUmask());
  }

  private static boolean inherits(FileAcls source, FileAcls directory) {
    DefaultAcl defaults = new DefaultAcl(directory.defaults());
    return defaults.restrictedBy(source.access()).equals(defaults);
  }

  /// Runs a creation with the first candidate that the target accepts.
  void create(Creation creation) throws SkerryException {
    for (int i = 0; ; i++) {
      try {
        creation.run(candidates.get(i));
        return;
      } catch (SkerryException e) {
        if (i == candidates.size() - 1 || !REFUSALS.contains(e.errorCode())) {
          throw e;
        }
      }
    }
  }
}
