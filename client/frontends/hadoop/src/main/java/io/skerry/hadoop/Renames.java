package io.skerry.hadoop;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.util.Optional;
import org.apache.hadoop.fs.FileAlreadyExistsException;

/// Implements Hadoop's two rename variants on top of the metadata service's atomic rename.
final class Renames {
  private final FileSystem files;

  Renames(FileSystem files) {
    this.files = files;
  }

  /// `FileSystem.rename` with HDFS semantics: the source is moved into a target that is a
  /// directory, an existing file is not overwritten, and a missing or conflicting path returns
  /// false.
  boolean rename(String source, String target) throws IOException {
    if (source.equals(target)) {
      return statIfExists(source).filter(status -> !status.isDirectory()).isPresent();
    }
    if (!ClusterPaths.isNamespace(target) && tryRename(source, target)) {
      return true;
    }
    String childPath = target + source.substring(source.lastIndexOf('/'));
    return statIfExists(target).filter(FileStatus::isDirectory).isPresent()
        && (childPath.equals(source)
            ? statIfExists(source).isPresent()
            : tryRename(source, childPath));
  }

  private boolean tryRename(String source, String target) throws IOException {
    if (target.startsWith(source + '/')) {
      return false;
    }
    try {
      files.rename(source, target, /* replace= */ false);
      return true;
    } catch (SkerryException e) {
      if (HadoopExceptions.isNotFound(e) || e.errorCode() == ErrorCode.ALREADY_EXISTS) {
        return false;
      }
      throw HadoopExceptions.of(e);
    }
  }

  private Optional<FileStatus> statIfExists(String path) throws IOException {
    try {
      return Optional.of(files.stat(path, LinkPolicy.FOLLOW));
    } catch (SkerryException e) {
      if (HadoopExceptions.isNotFound(e)) {
        return Optional.empty();
      }
      throw HadoopExceptions.of(e);
    }
  }

  /// `FileContext.rename` semantics: every failure throws.
  ///
  /// @param overwrite whether to replace an existing file, or an empty directory if the source is a
  ///   directory
  void renameOrFail(String source, String target, boolean overwrite) throws IOException {
    if (source.equals(target)) {
      FileStatus status = HadoopExceptions.call(() -> files.stat(source));
      throw new FileAlreadyExistsException(status.path() + ": source and target are the same");
    }
    try {
      files.rename(source, target, overwrite);
    } catch (SkerryException e) {
      throw HadoopExceptions.ofCreate(e);
    }
  }
}
