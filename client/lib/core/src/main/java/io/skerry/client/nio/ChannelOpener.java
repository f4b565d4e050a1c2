package io.skerry.client.nio;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Umask;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.OptionalInt;

/// Opens or creates a file according to NIO open options.
final class ChannelOpener {
  private static final int FILE_MODE = 0666;

  private ChannelOpener() {}

  /// @param clientPath `path` in the form that the client library accepts
  static ChannelContent open(
      SkerryPath path, String clientPath, Options.OpenOptions openOptions, OptionalInt mode)
      throws IOException {
    FileSystem files = path.files();
    if (openOptions.links() == LinkPolicy.NO_FOLLOW && !openOptions.createNew()) {
      rejectSymbolicLink(files, path, clientPath);
    }
    if (!openOptions.write()) {
      return openForRead(files, path, clientPath);
    }
    CreateOptions createOptions =
        openOptions.createNew()
            ? CreateOptions.defaults()
                .withMode(Modes.initial(mode, FILE_MODE))
                .withUmask(Umask.ofProcess())
            : CreateOptions.defaults()
                .withMode(mode.orElse(FILE_MODE))
                .withUmask(Umask.ofProcess());
    if (!openOptions.createNew()) {
      CreateOptions existingOptions = forExistingFile(createOptions, openOptions);
      return new ChannelContent.Writable(
          files.edit(
              clientPath,
              openOptions.create() ? existingOptions : existingOptions.withoutCreating()));
    }
    if (openOptions.append()) {
      // Create exclusively, then reopen for append by inode handle, which works regardless of the
      // file mode.
      try (FileEditor created = files.edit(clientPath, createOptions)) {
        return new ChannelContent.Writable(
            files.edit(created.inodePath(), createOptions.appending().withoutCreating()));
      }
    }
    return new ChannelContent.Writable(files.edit(clientPath, createOptions));
  }

  private static ChannelContent openForRead(FileSystem files, SkerryPath path, String clientPath)
      throws IOException {
    try {
      return new ReadOnlyContent(files, files.open(clientPath));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.IS_A_DIRECTORY) {
        throw e;
      }
      return new ChannelContent.Directory(path);
    }
  }

  private static CreateOptions forExistingFile(
      CreateOptions options, Options.OpenOptions openOptions) {
    if (openOptions.append()) {
      return options.appending();
    }
    return openOptions.truncate() ? options.overwriting() : options.updating();
  }

  private static void rejectSymbolicLink(FileSystem files, SkerryPath path, String clientPath)
      throws IOException {
    try {
      if (files.stat(clientPath, LinkPolicy.NO_FOLLOW).isSymbolicLink()) {
        throw NioExceptions.of(ErrorCode.SYMBOLIC_LINK_LOOP, path);
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }
}
