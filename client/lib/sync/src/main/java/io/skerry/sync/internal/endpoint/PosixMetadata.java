package io.skerry.sync.internal.endpoint;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.EntrySharing;
import io.skerry.client.FileAcls;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.AccountTranslation;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The decoded form of [Attributes#extended]. Users and groups are names or decimal IDs, as an
/// [AccountTranslation] gives them. Equal metadata has the same encoding in every cluster.
/// Immutable.
///
/// @param acl the entries of the access ACL that the mode does not determine; empty without an ACL
/// @param defaultAcl the complete default ACL; empty for none
/// @param xattrs extended attributes, with their values in Base64
/// @param sharing without what concerns the whole namespace
public record PosixMetadata(
    String owner,
    String group,
    List<AclEntry> acl,
    List<AclEntry> defaultAcl,
    Map<String, String> xattrs,
    EntrySharing sharing) {
  private static final String SEPARATOR = "\0";
  private static final int FIXED_FIELDS = 4;

  /// The sharing is encoded like an extended attribute of this name, which none can have.
  private static final String SHARING = "";

  private static final Comparator<AclEntry> ORDER =
      Comparator.comparing(AclEntry::tag).thenComparing(AclEntry::name);

  public PosixMetadata {
    acl = acl.stream().sorted(ORDER).toList();
    defaultAcl = defaultAcl.stream().sorted(ORDER).toList();
    xattrs = Collections.unmodifiableMap(new TreeMap<>(xattrs));
    sharing = sharing.withLinksBound(false);
  }

  /// Creates the metadata of an entry that takes no part in sharing.
  public PosixMetadata(
      String owner,
      String group,
      List<AclEntry> acl,
      List<AclEntry> defaultAcl,
      Map<String, String> xattrs) {
    this(owner, group, acl, defaultAcl, xattrs, EntrySharing.NONE);
  }

  /// Returns the metadata of an entry. Sends requests only if it has ACLs or extended attributes.
  ///
  /// @param path must be pinned to the entry
  /// @throws SkerryException STALE or NOT_FOUND if `status` no longer describes the entry
  public static PosixMetadata read(FileSystem files, FileStatus status, String path)
      throws SkerryException {
    Map<String, String> xattrs = new TreeMap<>();
    if (status.hasXattrs()) {
      files
          .attributes()
          .getAll(path)
          .forEach((name, value) -> xattrs.put(name, Base64.getEncoder().encodeToString(value)));
    }
    FileAcls acls =
        status.hasAcl() ? files.attributes().acl(path) : new FileAcls(status, List.of(), List.of());
    FileStatus now = acls.status();
    if (now.mode() != status.mode() || now.uid() != status.uid() || now.gid() != status.gid()) {
      // The old mode with the new ACL could grant more than either state did.
      throw SkerryException.of(ErrorCode.STALE, status.path());
    }
    return new PosixMetadata(
        status.owner(), status.group(), beyondMode(acls.access()), acls.defaults(), xattrs);
  }

  /// Returns this metadata of the entry `status` with its users and groups in their common form,
  /// and with its sharing.
  public PosixMetadata toCommon(AccountTranslation accounts, FileStatus status)
      throws SkerryException {
    return new PosixMetadata(
        accounts.owner(status),
        accounts.group(status),
        accounts.toCommonAcl(acl),
        accounts.toCommonAcl(defaultAcl),
        xattrs,
        accounts.sharing(status));
  }

  /// Returns the entries of a complete access ACL that the mode does not determine.
  public static List<AclEntry> beyondMode(List<AclEntry> access) {
    boolean masked = access.stream().anyMatch(entry -> entry.tag() == AclEntry.Tag.MASK);
    return access.stream()
        .filter(it -> masked && (it.tag().isNamed() || it.tag() == AclEntry.Tag.OWNING_GROUP))
        .toList();
  }

  /// Decodes the result of [#encode].
  public static PosixMetadata parse(String encoded) {
    String[] fields = encoded.split(SEPARATOR, -1);
    Map<String, String> xattrs = new TreeMap<>();
    for (int i = FIXED_FIELDS; i < fields.length; i += 2) {
      xattrs.put(fields[i], fields[i + 1]);
    }
    EntrySharing sharing =
        Optional.ofNullable(xattrs.remove(SHARING))
            .map(SharingText::parse)
            .orElse(EntrySharing.NONE);
    return new PosixMetadata(
        fields[0], fields[1], parseAcl(fields[2]), parseAcl(fields[3]), xattrs, sharing);
  }

  private static List<AclEntry> parseAcl(String text) {
    return text.lines()
        .map(line -> line.split(":", -1))
        .map(it -> new AclEntry(AclEntry.Tag.valueOf(it[0]), it[1], Integer.parseInt(it[2])))
        .toList();
  }

  /// Returns the value for [Attributes#extended].
  public String encode() {
    List<String> fields =
        new ArrayList<>(List.of(owner, group, encodeAcl(acl), encodeAcl(defaultAcl)));
    xattrs.forEach((name, value) -> fields.addAll(List.of(name, value)));
    if (!sharing.equals(EntrySharing.NONE)) {
      fields.addAll(List.of(SHARING, SharingText.encode(sharing)));
    }
    return String.join(SEPARATOR, fields).intern(); // Most entries of a tree share a few values.
  }

  private static String encodeAcl(List<AclEntry> entries) {
    return entries.stream()
        .map(entry -> entry.tag() + ":" + entry.name() + ":" + entry.permissions())
        .collect(Collectors.joining("\n"));
  }

  /// Returns a copy with other extended attributes.
  public PosixMetadata withXattrs(Map<String, String> newXattrs) {
    return new PosixMetadata(owner, group, acl, defaultAcl, newXattrs, sharing);
  }

  /// Returns a copy with other sharing.
  public PosixMetadata withSharing(EntrySharing newSharing) {
    return new PosixMetadata(owner, group, acl, defaultAcl, xattrs, newSharing);
  }

  /// Returns the complete access ACL for a mode; empty without an ACL.
  public List<AclEntry> completeAcl(int mode) {
    List<AclEntry> complete = new ArrayList<>(acl);
    if (!acl.isEmpty()) {
      complete.add(new AclEntry(AclEntry.Tag.OWNER, "", mode >> 6 & 7));
      complete.add(new AclEntry(AclEntry.Tag.MASK, "", mode >> 3 & 7));
      complete.add(new AclEntry(AclEntry.Tag.OTHER, "", mode & 7));
    }
    return complete;
  }

  /// Returns the attributes, without times, that give an entry exactly this metadata and mode.
  public EntryAttributes toEntryAttributes(int mode) {
    Map<String, byte[]> values = new TreeMap<>();
    xattrs.forEach((name, value) -> values.put(name, Base64.getDecoder().decode(value)));
    return EntryAttributes.ofMode(mode)
        .withOwners(Optional.of(owner), Optional.of(group))
        .withAcls(completeAcl(mode), defaultAcl)
        .withXattrs(values)
        .withSharing(Optional.of(sharing))
        .asMirrored();
  }
}
