package io.skerry.client.nio;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.OptionalInt;

/// Opens or creates a file according to NIO open options.
final class ChannelOpener {
  private static final int FILE_MODE = 0644;

  private ChannelOpener() {}

  /// @param clientPath `path` in the form that the client library accepts
  static ChannelContent open(
      SkerryPath path, String located, Options.Opening opening, OptionalInt mode)
      throws IOException {
    FileSystem files = path.getFileSystem().files();
    if (opening.links() == LinkPolicy.KEEP && !opening.fresh()) {
      refuseLink(files, path, located);
    }
    if (!opening.write()) {
      return toRead(files, path, located);
    }
    CreateOptions made = CreateOptions.defaults().withMode(mode.orElse(FILE_MODE));
    if (!opening.fresh()) {
      CreateOptions there = existing(made, opening);
      return new ChannelContent.Edited(
          files.edit(located, opening.create() ? there : there.withoutCreating()));
    }
    if (opening.append()) {
      // Create exclusively, then reopen for append by inode handle, which works regardless of the
      // file mode.
      try (FileEditor first = files.edit(located, made)) {
        return new ChannelContent.Edited(
            files.edit(first.byNumber(), made.appending().withoutCreating()));
      }
    }
    return new ChannelContent.Edited(files.edit(located, made));
  }

  private static ChannelContent toRead(FileSystem files, SkerryPath path, String located)
      throws IOException {
    try {
      return new ReadOnlyContent(files, files.open(located));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.IS_A_DIRECTORY) {
        throw e;
      }
      return new ChannelContent.Directory(path);
    }
  }

  private static CreateOptions existing(CreateOptions options, Options.Opening opening) {
    if (opening.append()) {
      return options.appending();
    }
    return opening.truncate() ? options.overwriting() : options.updating();
  }

  private static void refuseLink(FileSystem files, SkerryPath path, String located)
      throws IOException {
    try {
      if (files.stat(located, LinkPolicy.KEEP).isSymbolicLink()) {
        throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, path);
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }
}
