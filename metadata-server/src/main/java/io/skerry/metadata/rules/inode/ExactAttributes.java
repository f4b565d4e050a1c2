package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.permission.AclRules;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.Privacy;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Attributes that replace those of an inode, including any inherited ACL. Empty times and IDs are
/// left unchanged.
///
/// @param mode overrides the corresponding entries of `acl`; ignored for a symbolic link
/// @param xattrs extended attributes to set; others are kept unless `replaceXattrs` is set
/// @param inherit whether to keep the mode and ACLs that a new inode has derived from its parent
/// @param fromUmask whether `mode` is only the result of a umask, and so makes nothing private
/// @param sharing replaces that of the inode
/// @param writer the uid that wrote a file's content at another site
public record ExactAttributes(
    int mode,
    OptionalLong atimeNanos,
    OptionalLong mtimeNanos,
    OptionalInt uid,
    OptionalInt gid,
    Map<String, byte[]> xattrs,
    List<Acl.Entry> acl,
    List<Acl.Entry> defaultAcl,
    boolean inherit,
    boolean replaceXattrs,
    boolean fromUmask,
    Optional<CarriedSharing> sharing,
    OptionalInt writer) {
  /// Returns attributes with these permission bits and no ACL.
  public static ExactAttributes ofMode(int mode) {
    return new ExactAttributes(
        mode,
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Collections.emptyMap(),
        List.of(),
        List.of(),
        /* inherit= */ false,
        /* replaceXattrs= */ false,
        /* fromUmask= */ false,
        Optional.empty(),
        OptionalInt.empty());
  }

  /// Returns the mode as a program would request it for a new entry.
  public Mode requestedMode() {
    return fromUmask ? new Mode(mode | 044, ~mode & 044) : Mode.of(mode);
  }

  /// Stores and returns the inode with these attributes. Extended attributes need no write
  /// permission, because the caller must be the owner, who could grant it.
  ///
  /// @param inode the current row
  public Inode apply(Overlay state, Caller caller, Inode inode, long nowNanos)
      throws RejectedException {
    Permissions.requireOwner(caller, inode);
    Inode changed =
        withOrigin(state, inode, withAcls(state, inode.withOwnership(ownership(caller, inode))));
    Optional<CarriedSharing> carried =
        sharing.or(() -> CarriedSharing.whenMissing(state, caller, inode));
    if (carried.isPresent()) {
      changed = carried.get().applyTo(state, caller, changed, nowNanos);
    }
    if (!changed.ownership().equals(inode.ownership())
        || changed.extras().acl() != inode.extras().acl()) {
      changed = Trash.withWatermark(state, FileKeys.markExposedIfRestricted(inode, changed));
      changed = carried.isPresent() ? changed : new Offers(state, caller).offeredInPlace(changed);
    }
    if (replaceXattrs) {
      ExtendedAttributes.deleteAll(state, changed);
      changed = changed.withExtras(changed.extras().withAttributeBytes(0));
    }
    boolean system =
        caller.isMirror()
            ? replaceXattrs
            : xattrs.containsKey(SystemAttribute.NAME)
                && SystemAttribute.failover(state, caller, inode.namespace()).isPresent();
    if (system) {
      Optional<byte[]> value = Optional.ofNullable(xattrs.get(SystemAttribute.NAME));
      changed = SystemAttribute.write(state, changed, value);
    }
    for (Map.Entry<String, byte[]> xattr : xattrs.entrySet()) {
      if (system && xattr.getKey().equals(SystemAttribute.NAME)) {
        continue;
      }
      ExtendedAttributes.requireSupportedType(inode);
      ExtendedAttributes.requireValid(xattr.getKey(), xattr.getValue());
      var row =
          new ExtendedAttribute(inode.namespace(), inode.id(), xattr.getKey(), xattr.getValue());
      changed = ExtendedAttributes.put(state, changed, row);
    }
    if (writer.isPresent()
        && inode.type() == FileType.REGULAR
        && CarriedSharing.isCopiedBy(state, caller, inode.namespace())) {
      LastWrite write = new LastWrite(writer.getAsInt(), nowNanos, 0);
      changed = changed.withExtras(changed.extras().withLastWrite(write));
    }
    long atime = atimeNanos.orElse(inode.times().atimeNanos());
    long mtime = mtimeNanos.orElse(inode.times().mtimeNanos());
    changed = changed.withTimes(new Inode.Times(atime, mtime, nowNanos));
    state.put(changed);
    return changed;
  }

  /// A umask never makes an existing entry private, or a private one shared.
  private Inode withOrigin(Overlay state, Inode before, Inode after) {
    Optional<Inode> wasPrivate =
        state.before(before.key()).filter(it -> it.links() > 0 && Privacy.isPrivate(state, it));
    if (fromUmask && wasPrivate.isPresent()) {
      return after.withOwnership(
          Privacy.restricted(after.ownership()).withOrigin(wasPrivate.get().ownership().origin()));
    }
    return fromUmask && Privacy.isRecorded(state) && Privacy.isPrivate(state, after)
        ? after.withOwnership(after.ownership().withOrigin(ModeOrigin.DEFAULT))
        : after;
  }

  private Inode.Ownership ownership(Caller caller, Inode inode) throws RejectedException {
    Inode.Ownership current = inode.ownership();
    int user = uid.orElse(current.uid());
    int group = gid.orElse(current.gid());
    Permissions.requireChown(caller, current, user, group);
    boolean link = inode.type() == FileType.SYMBOLIC_LINK;
    return new Inode.Ownership(
        user,
        group,
        link || inherit ? current.mode() : Permissions.modeForChmod(caller, mode, group));
  }

  private Inode withAcls(Overlay state, Inode inode) throws RejectedException {
    if (inherit) {
      return inode;
    }
    if (!acl.isEmpty() && inode.type() == FileType.SYMBOLIC_LINK) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, "Permissions cannot be set on a symbolic link");
    }
    if (!defaultAcl.isEmpty() && !inode.isDirectory()) {
      throw RejectedException.invalid("Only directories can have a default ACL");
    }
    Acls acls = new Acls(state, inode.namespace());
    long access = acl.isEmpty() ? 0 : acls.acquire(AclRules.storedEntries(AclRules.validate(acl)));
    long defaults = defaultAcl.isEmpty() ? 0 : acls.acquire(AclRules.validate(defaultAcl));
    acls.release(inode.extras().acl());
    acls.release(inode.extras().defaultAcl());
    return inode.withExtras(inode.extras().withAcl(access).withDefaultAcl(defaults));
  }
}
