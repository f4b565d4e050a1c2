package io.skerry.metadata.rules.inode;

import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notPermitted;

import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.nio.charset.StandardCharsets;

/// Validates extended attributes. Only `user.` attributes on regular files and directories are
/// supported.
public final class ExtendedAttributes {
  public static final String PREFIX = "user.";
  public static final int MAX_NAME_BYTES = 255;
  public static final int MAX_VALUE_BYTES = 64 << 10;

  /// Limit per inode, so that one command can delete all of its attributes.
  public static final int MAX_TOTAL_BYTES = 128 << 10;

  /// Charged per attribute in addition to its name and value, which bounds their number.
  static final int OVERHEAD_BYTES = 64;

  private static final int TYPICAL_ROW_BYTES = 256;

  private ExtendedAttributes() {}

  public static void requireName(String name) throws RejectedException {
    if (!name.startsWith(PREFIX)) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED,
          "Only extended attributes with the prefix \"user.\" are supported");
    }
    if (name.length() == PREFIX.length() || name.indexOf('\0') >= 0) {
      throw invalid("Invalid extended attribute name");
    }
    if (name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
      throw new RejectedException(
          ErrorCode.OUT_OF_RANGE,
          "Extended attribute names are limited to " + MAX_NAME_BYTES + " bytes");
    }
  }

  /// Checks that the caller may change the inode's attributes. On a sticky directory, which is
  /// typically world-writable, only the owner may.
  public static void requireChangeable(StateReader state, Caller caller, Inode inode)
      throws RejectedException {
    requireSupportedType(inode);
    boolean sticky = (inode.ownership().mode() & Permissions.STICKY) != 0;
    if (inode.isDirectory() && sticky && !Permissions.isOwnerOrSuperuser(caller, inode)) {
      throw new RejectedException(ErrorCode.NOT_PERMITTED);
    }
    Permissions.require(state, caller, inode, Permissions.WRITE);
  }

  public static void requireValid(String name, byte[] value) throws RejectedException {
    requireName(name);
    if (value.length > MAX_VALUE_BYTES) {
      throw new RejectedException(
          ErrorCode.TOO_BIG,
          "Extended attribute values are limited to " + MAX_VALUE_BYTES + " bytes");
    }
  }

  /// Stores an attribute and returns the updated inode, which the caller must store.
  public static Inode put(Overlay state, Inode inode, ExtendedAttribute row)
      throws RejectedException {
    long bytes =
        inode.extras().attributeBytes()
            - state.get(row.key()).map(ExtendedAttributes::bytes).orElse(0L)
            + bytes(row);
    if (bytes > MAX_TOTAL_BYTES) {
      throw new RejectedException(
          ErrorCode.NO_SPACE,
          "The extended attributes of a file are limited to "
              + MAX_TOTAL_BYTES
              + " bytes in total");
    }
    state.put(row);
    return inode.withExtras(inode.extras().withAttributeBytes(bytes));
  }

  static void requireSupportedType(Inode inode) throws RejectedException {
    if (inode.type() != FileType.REGULAR && !inode.isDirectory()) {
      throw notPermitted("Extended attributes are supported only on regular files and directories");
    }
  }

  /// Returns the size charged against {@link #MAX_TOTAL_BYTES}.
  public static long bytes(ExtendedAttribute row) {
    return (long) OVERHEAD_BYTES
        + row.name().getBytes(StandardCharsets.UTF_8).length
        + row.value().length;
  }

  /// Deletes all attributes of an inode.
  public static void deleteAll(Overlay state, Inode inode) {
    if (inode.extras().attributeBytes() > 0) {
      // History capture may copy the values into the log entry.
      state.reserve((int) (inode.extras().attributeBytes() / TYPICAL_ROW_BYTES));
      int maxCount = MAX_TOTAL_BYTES / OVERHEAD_BYTES;
      for (ExtendedAttribute row :
          state.scan(ExtendedAttribute.of(inode.namespace(), inode.id()), maxCount)) {
        state.delete(row.key());
      }
    }
  }
}
