package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Rejects inodes of the wrong type with the corresponding POSIX error.
public final class FileTypeChecks {
  private FileTypeChecks() {}

  public static Inode requireRegular(Inode inode) throws RejectedException {
    return switch (inode.type()) {
      case REGULAR -> inode;
      case DIRECTORY -> throw new RejectedException(ErrorCode.IS_A_DIRECTORY);
      case SYMBOLIC_LINK ->
          throw new RejectedException(
              ErrorCode.SYMBOLIC_LINK_LOOP, "Is a symbolic link, and following links is disabled");
      case FIFO, SOCKET, CHARACTER_DEVICE, BLOCK_DEVICE ->
          throw new RejectedException(
              ErrorCode.NO_SUCH_DEVICE,
              "Is a special file, which can only be opened through a mount");
    };
  }

  public static Inode requireDirectory(Inode inode) throws RejectedException {
    if (!inode.isDirectory()) {
      throw new RejectedException(ErrorCode.NOT_A_DIRECTORY);
    }
    return inode;
  }
}
