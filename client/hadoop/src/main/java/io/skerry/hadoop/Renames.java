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
      return found(source).filter(status -> !status.isDirectory()).isPresent();
    }
    if (!ClusterPaths.isNamespace(target) && tried(source, target)) {
      return true;
    }
    String inside = target + source.substring(source.lastIndexOf('/'));
    return found(target).filter(FileStatus::isDirectory).isPresent()
        && (inside.equals(source) ? found(source).isPresent() : tried(source, inside));
  }

  private boolean tried(String source, String target) throws IOException {
    if (target.startsWith(source + '/')) {
      return false;
    }
    try {
      files.rename(source, target, /* replace= */ false);
      return true;
    } catch (SkerryException e) {
      if (HadoopExceptions.missing(e) || e.errorCode() == ErrorCode.ALREADY_EXISTS) {
        return false;
      }
      throw HadoopExceptions.of(e);
    }
  }

  private Optional<FileStatus> found(String path) throws IOException {
    try {
      return Optional.of(files.stat(path, LinkPolicy.FOLLOW));
    } catch (SkerryException e) {
      if (HadoopExceptions.missing(e)) {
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
      FileStatus status = HadoopExceptions.finding(() -> files.stat(source));
      throw new FileAlreadyExistsException(status.path() + ": source and target are the same");
    }
    try {
      files.rename(source, target, overwrite);
    } catch (SkerryException e) {
      throw HadoopExceptions.ofMaking(e);
    }
  }
}
