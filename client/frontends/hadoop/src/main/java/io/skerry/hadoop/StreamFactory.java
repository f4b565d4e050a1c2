package io.skerry.hadoop;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.PathIOException;

/// Creates the streams for `open`, `create` and `append`.
final class StreamFactory {
  private static final int DIRECTORY_MODE = 0777;
  private static final int READ_BY_OTHERS = 044;
  private static final int MAX_ATTEMPTS = 4;

  private final SkerryFileSystem owner;
  private final FileSystem files;

  StreamFactory(SkerryFileSystem owner, FileSystem files) {
    this.owner = owner;
    this.files = files;
  }

  FSDataInputStream open(String path, ReadPolicy policy) throws IOException {
    FileReader reader = HadoopExceptions.call(() -> files.open(path));
    try {
      CopyTracker.opened(files, reader.status());
    } catch (SkerryException e) {
      reader.close();
      throw HadoopExceptions.of(e);
    }
    return new FSDataInputStream(new SkerryInputStream(owner, reader, policy));
  }

  /// Parameters for creating a file.
  ///
  /// @param umask applied to the file and to newly created parents
  /// @param overwrite whether to replace an existing file, which happens atomically at the first
  ///   commit
  /// @param parents whether to create missing parent directories
  record CreateParameters(int mode, int umask, boolean overwrite, boolean parents) {}

  FSDataOutputStream create(String path, CreateParameters parameters) throws IOException {
    CreateOptions baseOptions =
        CreateOptions.defaults()
            .withMode(parameters.mode())
            .withUmask(parameters.umask())
            .failingIfRemoved();
    CreateOptions options = parameters.overwrite() ? baseOptions.overwriting() : baseOptions;
    for (int attempt = 0; ; attempt++) {
      try {
        return createStream(path, options);
      } catch (SkerryException e) {
        // Retry: another job's cleanup may remove the parents right after they are created.
        if (e.errorCode() != ErrorCode.NOT_FOUND
            || !parameters.parents()
            || attempt == MAX_ATTEMPTS) {
          throw HadoopExceptions.ofCreate(e);
        }
      }
      try {
        files.createDirectories(parent(path), DIRECTORY_MODE, parameters.umask());
      } catch (SkerryException e) {
        throw HadoopExceptions.ofCreate(e);
      }
    }
  }

  /// Overwrites an existing file in place, unless it is more widely readable than the requested
  /// mode. Such a file is deleted first, as HDFS always does, so the new data gets a new owner and
  /// encryption key. In a share, only a request for a private file does that.
  private FSDataOutputStream createStream(String path, CreateOptions options) throws IOException {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      FileWriter writer = files.create(path, options);
      int mode = writer.status().mode();
      int extraReadBits;
      try {
        extraReadBits = options.mayExist() ? extraReadBits(path, writer.status(), options) : 0;
        if (extraReadBits == 0) {
          CopyTracker.createdFile(files, path);
          return wrap(writer, 0);
        }
      } catch (SkerryException e) {
        writer.abort();
        throw e;
      }
      writer.abort();
      try {
        if (files.stat(path).isSymbolicLink()) {
          // keep the link and its target; only tighten the mode
          files.setMode(path, mode & ~extraReadBits);
        } else {
          files.delete(path);
        }
      } catch (SkerryException e) {
        if (!HadoopExceptions.isNotFound(e)) {
          throw e;
        }
      }
    }
    throw new PathIOException(
        path, "another client repeatedly recreates the file with broader read permissions");
  }

  private int extraReadBits(String path, FileStatus file, CreateOptions options)
      throws SkerryException {
    int readable = file.mode() & READ_BY_OTHERS;
    if ((options.mode() & 077) == 0) {
      return file.isPrivate() ? readable : READ_BY_OTHERS;
    }
    int extra = readable & ~(options.mode() & ~options.umask());
    if (extra == 0 || file.hasShares() || files.shares().isShared(path)) {
      return 0;
    }
    // An ACL replaces the umask.
    return file.hasAcl() || files.attributes().defaultAcl(parent(path)).isPresent()
        ? extra & ~options.mode()
        : extra;
  }

  private static String parent(String path) {
    int slash = path.lastIndexOf('/');
    return slash <= 0 ? "/" : path.substring(0, slash);
  }

  FSDataOutputStream append(String path) throws IOException {
    CreateOptions options =
        CreateOptions.defaults().appending().withoutCreating().failingIfRemoved();
    FileWriter writer = HadoopExceptions.call(() -> files.create(path, options));
    return wrap(writer, writer.status().size());
  }

  private FSDataOutputStream wrap(FileWriter writer, long position) throws IOException {
    SkerryOutputStream stream = new SkerryOutputStream(owner, writer);
    // otherwise this is an overwrite, and the old data stays until an explicit commit
    if (writer.status().size() == position) {
      owner.streamsToCommit().add(stream);
    }
    return new FSDataOutputStream(stream, owner.streamStatistics(), position);
  }
}
