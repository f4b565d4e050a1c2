package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.OCTAL;

import io.skerry.proto.annotation.JsonAs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The exact attributes of a file, directory, symbolic link or special file. Neither a umask nor
/// the parent's default ACL applies. Only the owner or an administrator may set them, and needs no
/// write permission. A time outside the years 1677 to 2262 fails with OUT_OF_RANGE.
///
/// @param mode permission bits, within 07777; ignored for a symbolic link. As with `chmod`, it
///   overrides the owner, mask and other entries of `acl`, and setgid is cleared unless the caller
///   is in the file's group.
/// @param atime access time; empty leaves it unchanged
/// @param mtime modification time; empty leaves it unchanged
/// @param owner user name or numeric ID, subject to the rules of `chown`; empty leaves it unchanged
/// @param group like `owner`, for the user group
/// @param xattrs extended attributes to set; others are kept. The arrays are not copied.
/// @param acl the complete access ACL; empty for none
/// @param defaultAcl the complete default ACL of a directory; empty for none
/// @param inherit whether the parent's default ACL and setgid bit apply after all, as in an
///   ordinary creation. Valid only for a new entry without explicit ACLs.
/// @param mirrored whether the attributes come from another cluster. Other extended attributes are
///   then removed, and a numeric ID that belongs to an account here is an INVALID_ARGUMENT.
/// @param fromUmask whether `mode` is only the result of a umask. An owner-only mode then does not
///   make the entry private, and no mode makes a private entry shared.
/// @param sharing replaces that of the entry; for administrators and mirror identities. A cluster
///   ignores it until its upgrade from 0.1.0 is finalized.
/// @param writer name or numeric ID of the user who wrote a file's content at another site; ignored
///   unless a mirror service or a failover sets it
public record EntryAttributes(
    @JsonAs(OCTAL) int mode,
    Optional<Instant> atime,
    Optional<Instant> mtime,
    Optional<String> owner,
    Optional<String> group,
    Map<String, byte[]> xattrs,
    List<AclEntry> acl,
    List<AclEntry> defaultAcl,
    boolean inherit,
    boolean mirrored,
    boolean fromUmask,
    Optional<EntrySharing> sharing,
    Optional<String> writer) {
  public EntryAttributes {
    xattrs = Map.copyOf(xattrs);
    acl = List.copyOf(acl);
    defaultAcl = List.copyOf(defaultAcl);
  }

  /// Creates attributes whose mode is deliberate.
  public EntryAttributes(
      int mode,
      Optional<Instant> atime,
      Optional<Instant> mtime,
      Optional<String> owner,
      Optional<String> group,
      Map<String, byte[]> xattrs,
      List<AclEntry> acl,
      List<AclEntry> defaultAcl,
      boolean inherit,
      boolean mirrored) {
    this(
        mode,
        atime,
        mtime,
        owner,
        group,
        xattrs,
        acl,
        defaultAcl,
        inherit,
        mirrored,
        false,
        Optional.empty(),
        Optional.empty());
  }

  /// Returns attributes with these permission bits and no ACL.
  public static EntryAttributes ofMode(int mode) {
    return new EntryAttributes(
        mode,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        List.of(),
        List.of(),
        false,
        false);
  }

  /// Returns whether the owning group and others get no permission.
  public boolean isOwnerOnly() {
    return (mode & 07) == 0
        && ((mode & 070) == 0
            || (acl.stream()
                    .anyMatch(it ->
                        it.tag() == AclEntry.Tag.OWNING_GROUP
                            && (it.permissions() & mode >> 3) == 0)
                && acl.stream().anyMatch(it -> it.tag() == AclEntry.Tag.MASK)));
  }

  /// Returns a copy with other permission bits.
  public EntryAttributes withMode(int newMode) {
    return copy(it -> it.mode = newMode);
  }

  /// Returns a copy with other timestamps.
  public EntryAttributes withTimes(Optional<Instant> newAtime, Optional<Instant> newMtime) {
    return copy(it -> {
      it.atime = newAtime;
      it.mtime = newMtime;
    });
  }

  /// Returns a copy with another owner and group.
  public EntryAttributes withOwners(Optional<String> newOwner, Optional<String> newGroup) {
    return copy(it -> {
      it.owner = newOwner;
      it.group = newGroup;
    });
  }

  /// Returns a copy with other extended attributes.
  public EntryAttributes withXattrs(Map<String, byte[]> newXattrs) {
    return copy(it -> it.xattrs = newXattrs);
  }

  /// Returns a copy with other ACLs.
  public EntryAttributes withAcls(List<AclEntry> newAcl, List<AclEntry> newDefaultAcl) {
    return copy(it -> {
      it.acl = newAcl;
      it.defaultAcl = newDefaultAcl;
    });
  }

  /// Returns a copy with [#inherit] set.
  public EntryAttributes inheriting() {
    return copy(it -> it.inherit = true);
  }

  /// Returns a copy with another value of [#fromUmask].
  public EntryAttributes withFromUmask(boolean value) {
    return copy(it -> it.fromUmask = value);
  }

  /// Returns a copy with other sharing.
  public EntryAttributes withSharing(Optional<EntrySharing> newSharing) {
    return copy(it -> it.sharing = newSharing);
  }

  /// Returns a copy with a writer.
  public EntryAttributes withWriter(String newWriter) {
    return copy(it -> it.writer = Optional.of(newWriter));
  }

  /// Returns a copy with [#mirrored] set.
  public EntryAttributes asMirrored() {
    return copy(it -> it.mirrored = true);
  }

  private EntryAttributes copy(Consumer<Draft> change) {
    Draft it = new Draft();
    change.accept(it);
    return new EntryAttributes(
        it.mode,
        it.atime,
        it.mtime,
        it.owner,
        it.group,
        it.xattrs,
        it.acl,
        it.defaultAcl,
        it.inherit,
        it.mirrored,
        it.fromUmask,
        it.sharing,
        it.writer);
  }

  /// A mutable copy for the `with` methods.
  private final class Draft {
    private int mode = mode();
    private Optional<Instant> atime = atime();
    private Optional<Instant> mtime = mtime();
    private Optional<String> owner = owner();
    private Optional<String> group = group();
    private Map<String, byte[]> xattrs = xattrs();
    private List<AclEntry> acl = acl();
    private List<AclEntry> defaultAcl = defaultAcl();
    private boolean inherit = inherit();
    private boolean mirrored = mirrored();
    private boolean fromUmask = fromUmask();
    private Optional<EntrySharing> sharing = sharing();
    private Optional<String> writer = writer();
  }
}
