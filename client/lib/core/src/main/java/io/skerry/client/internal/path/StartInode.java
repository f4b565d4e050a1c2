package io.skerry.client.internal.path;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Optional;

/// The inode at which a path starts. Its text form begins with NUL, so it cannot collide with a
/// name.
///
/// @param handle an open handle of the file; empty for a directory
public record StartInode(long inode, ByteString handle) {
  private static final char PREFIX = '\0';
  private static final char HANDLE_SEPARATOR = ':';

  /// Creates a reference without a handle.
  public StartInode(long inode) {
    this(inode, ByteString.EMPTY);
  }

  static boolean hasPrefix(String part) {
    return !part.isEmpty() && part.charAt(0) == PREFIX;
  }

  static Optional<StartInode> parse(String part) {
    int colon = part.indexOf(HANDLE_SEPARATOR);
    String number = part.substring(1, colon < 0 ? part.length() : colon);
    String handle = colon < 0 ? "" : part.substring(colon + 1);
    try {
      long inode = Long.parseLong(number);
      byte[] bytes = Base64.getUrlDecoder().decode(handle);
      return inode > 0
          ? Optional.of(new StartInode(inode, ByteString.copyFrom(bytes)))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  String text() {
    String number = PREFIX + Long.toString(inode);
    return handle.isEmpty()
        ? number
        : number + HANDLE_SEPARATOR + Base64.getUrlEncoder().encodeToString(handle.toByteArray());
  }

  /// Returns the display form, which omits the handle.
  @Override
  public String toString() {
    return "#" + inode;
  }
}
