package io.skerry.transfer.upload;

import io.skerry.client.DefaultAcl;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Name;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// What single and batched uploads have in common. Thread-safe.
record UploadRules(FileSystem files) {
  private static final int WRITE = 2;

  /// Failures that the sender overcomes by repeating the whole request.
  static final Set<ErrorCode> TEMPORARY =
      Set.of(
          ErrorCode.BUSY,
          ErrorCode.UNAVAILABLE,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.SESSION_LOST,
          ErrorCode.NOT_ENOUGH_REPLICAS);

  /// Returns the file at the path, which must be the version that the user agreed to replace.
  Optional<FileStatus> findReplaced(String path, String version) throws SkerryException {
    if (!files.exists(path)) {
      if (version.isEmpty()) {
        return Optional.empty();
      }
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
    }
    if (version.isEmpty()) {
      throw SkerryException.of(ErrorCode.ALREADY_EXISTS, path);
    }
    FileStatus status = files.access(path, WRITE);
    if (!status.isRegular()) {
      throw SkerryException.of(
          ErrorCode.IS_A_DIRECTORY, path, "A folder or link has this name; rename it first");
    }
    if (!status.versionId().equals(version)) {
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, path);
    }
    return Optional.of(status);
  }

  boolean hasDefaultAcl(String directory) throws SkerryException {
    return files.attributes().defaultAcl(directory).isPresent();
  }

  /// A default ACL takes the place of the umask 022.
  static EntryAttributes attributes(
      boolean defaultAcl, boolean directory, Optional<Instant> mtime) {
    int mode = DefaultAcl.creationMode(0644, directory);
    return EntryAttributes.ofMode(defaultAcl ? mode : mode & ~022)
        .withTimes(Optional.empty(), mtime)
        .inheriting();
  }

  static void rethrowIfTemporary(SkerryException failure) throws SkerryException {
    if (TEMPORARY.contains(failure.errorCode())) {
      throw failure;
    }
  }

  static FileStatus replace(StagedFile staged, FileStatus old, boolean keepLinks)
      throws SkerryException {
    if (!keepLinks) {
      staged.endLinksOnReplace();
    }
    return staged.replace(old);
  }

  /// Refuses a path that normalizing would change, so that an upload affects the entry it names.
  static String exact(String path) throws SkerryException {
    if (!path.startsWith("/")
        || Stream.of(path.substring(1).split("/", -1))
            .anyMatch(it -> Name.validate(it).isPresent())) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT,
          "",
          "A path must start with /NAMESPACE, and a name must have 1 to 255 bytes, cannot contain"
              + " NUL, and cannot be \".\" or \"..\"");
    }
    return path;
  }

  static String parent(String path) {
    return path.substring(0, Math.max(1, path.lastIndexOf('/')));
  }
}
