package io.skerry.sync.internal.endpoint;

import io.skerry.sync.EntryType;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What an endpoint holds at one path. Observing an untouched entry twice gives equal values.
///
/// @param type the kind of entry
/// @param id identifies the inode across renames; 0 if it cannot be identified
/// @param stamp for a file, changes whenever its content may have changed; otherwise 0
/// @param size the size of a file in bytes; otherwise 0
/// @param attributes the synchronized attributes
/// @param detail the target of a link, or the reason for UNKNOWN or IGNORED; otherwise empty
/// @param digest a file's content digest, if the engine knows it. Endpoints report null.
/// @param accessKey files of one endpoint with the same key have the same owner, group and ACL. It
///   is empty if unknown, and is neither stored nor part of [#matches].
/// @param foreign whether another user owns the entry. It is neither stored nor part of [#matches].
public record Entry(
    Type type,
    long id,
    long stamp,
    long size,
    Attributes attributes,
    String detail,
    @Nullable Digest digest,
    String accessKey,
    boolean foreign) {
  /// No entry.
  public static final Entry ABSENT = new Entry(Type.ABSENT, 0, 0, 0, Attributes.NONE, "", null);

  /// Another user's entry that is withheld from this user. It counts as absent, but its name is
  /// taken.
  public static final Entry HIDDEN =
      new Entry(Type.ABSENT, Long.MIN_VALUE, 0, 0, Attributes.NONE, "", null);

  private static final long UNBOUND = Long.MIN_VALUE + 1;

  /// The kinds of entries.
  public enum Type {
    FILE,
    DIRECTORY,
    LINK,
    /// The parent was read successfully and has no such name.
    ABSENT,
    /// Unreadable or unrepresentable. It is reported as an error, and nothing at or below the path
    /// is changed on either side.
    UNKNOWN,
    /// Excluded by a rule, or of a type that is not synchronized, such as a socket.
    IGNORED;

    /// Returns the type that listeners see: FILE for anything but a directory or a link.
    public EntryType toEntryType() {
      return switch (this) {
        case DIRECTORY -> EntryType.DIRECTORY;
        case LINK -> EntryType.LINK;
        default -> EntryType.FILE;
      };
    }
  }

  /// Creates an entry without an access key.
  public Entry(
      Type type,
      long id,
      long stamp,
      long size,
      Attributes attributes,
      String detail,
      @Nullable Digest digest) {
    this(type, id, stamp, size, attributes, detail, digest, "", false);
  }

  /// Returns a regular file.
  public static Entry file(long id, long stamp, long size, Attributes attributes) {
    return new Entry(Type.FILE, id, stamp, size, attributes, "", null);
  }

  /// Returns a directory.
  public static Entry directory(long id, Attributes attributes) {
    return new Entry(Type.DIRECTORY, id, 0, 0, attributes, "", null);
  }

  /// Returns a symbolic link.
  public static Entry link(long id, String target, Attributes attributes) {
    return new Entry(Type.LINK, id, 0, 0, attributes, target, null);
  }

  /// Returns an entry of type UNKNOWN.
  public static Entry unknown(String reason) {
    return new Entry(Type.UNKNOWN, 0, 0, 0, Attributes.NONE, reason, null);
  }

  /// Returns an entry of type IGNORED. A non-empty reason is shown to the user.
  public static Entry ignored(String reason) {
    return new Entry(Type.IGNORED, 0, 0, 0, Attributes.NONE, reason, null);
  }

  public boolean isFile() {
    return type == Type.FILE;
  }

  public boolean isDirectory() {
    return type == Type.DIRECTORY;
  }

  public boolean isAbsent() {
    return type == Type.ABSENT;
  }

  /// Returns whether this is [#HIDDEN].
  public boolean isHidden() {
    return isAbsent() && id == HIDDEN.id;
  }

  /// Returns whether this is a file, a directory or a link.
  public boolean isPresent() {
    return isFile() || isDirectory() || type == Type.LINK;
  }

  /// Returns whether two observations of one endpoint show the same inode with untouched content.
  public boolean sameVersion(Entry other) {
    return type == other.type
        && id == other.id
        && stamp == other.stamp
        && size == other.size
        && detail.equals(other.detail);
  }

  /// Like [#sameVersion], and also compares the attributes. This is the condition of every change.
  public boolean matches(Entry other) {
    return sameVersion(other) && attributes.equals(other.attributes);
  }

  /// Returns whether two entries, of any endpoints, are known to have the same type and content.
  public boolean sameContent(Entry other) {
    return type == other.type
        && detail.equals(other.detail)
        && (!isFile() || (digest != null && digest.equals(other.digest)));
  }

  /// Returns whether this is another inode than `earlier` that must not be treated as its next
  /// version: a directory with other permissions, or a file or link of another owner.
  public boolean isUnrelatedTo(Entry earlier) {
    return type == earlier.type
        && id != earlier.id
        && (isDirectory()
            ? attributes.differsInAccess(earlier.attributes)
            : attributes.differsInOwner(earlier.attributes));
  }

  /// Returns a copy with another digest.
  public Entry withDigest(@Nullable Digest newDigest) {
    return new Entry(type, id, stamp, size, attributes, detail, newDigest, "", foreign);
  }

  /// Returns a copy with another ID.
  public Entry withId(long newId) {
    return new Entry(type, newId, stamp, size, attributes, detail, digest);
  }

  /// Returns a copy with an access key and an owner.
  public Entry withAccess(String key, boolean isForeign) {
    return new Entry(type, id, stamp, size, attributes, detail, digest, key, isForeign);
  }

  /// Returns a copy with other attributes.
  public Entry withAttributes(Attributes newAttributes) {
    return new Entry(type, id, stamp, size, newAttributes, detail, digest);
  }

  /// Returns a copy without the ID and stamp, which mean nothing after a [Relocatable] has moved.
  public Entry unbound() {
    return new Entry(type, 0, UNBOUND, size, attributes, detail, digest);
  }

  /// Returns whether this is a result of [#unbound].
  public boolean isUnbound() {
    return id == 0 && stamp == UNBOUND;
  }

  /// Returns whether a mirror could have made one entry from the other, apart from permissions.
  public boolean resembles(Entry other) {
    return type == other.type
        && size == other.size
        && detail.equals(other.detail)
        && attributes.mtime() == other.attributes.mtime();
  }

  /// Returns whether this is a file whose time has no fraction. Archives and build tools give one
  /// such time to many files, so it says little about the content.
  public boolean hasCoarseTime() {
    return isFile() && attributes.mtime() % TimeUnit.SECONDS.toNanos(1) == 0;
  }

  /// Returns a copy that matches no observation, so that the next scan examines the content.
  public Entry withoutStamp() {
    return new Entry(type, id, Long.MIN_VALUE, size, attributes, detail, digest);
  }
}
