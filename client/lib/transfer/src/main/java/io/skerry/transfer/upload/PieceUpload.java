package io.skerry.transfer.upload;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;

/// Stores a file that arrives in pieces, each of which resumes a staged file (ADR 0033). Keeps no
/// state. Thread-safe.
public record PieceUpload(FileSystem files) {
  private static final int BUFFER_BYTES = 64 << 10;

  /// The file to which a piece belongs.
  ///
  /// @param tag identifies the content. Only pieces with the same user, path and tag continue each
  ///   other.
  /// @param replace the ID of the version that the user agreed to replace, or empty
  /// @param keepLinks whether the public links of that version serve the new content
  public record Target(
      String path,
      String tag,
      long size,
      Optional<Instant> modified,
      String replace,
      boolean keepLinks) {}

  /// @param position how many bytes are stored
  /// @param file present once the file is complete
  public record Result(long position, Optional<FileStatus> file) {}

  /// Stores a piece of `length` bytes at `offset`. An empty piece thus asks how much is stored.
  public Result store(Target target, long offset, long length, InputStream piece)
      throws IOException {
    UploadRules rules = new UploadRules(files);
    String path = UploadRules.exact(target.path());
    Optional<FileStatus> replaced = rules.findReplaced(path, target.replace());
    try (StagedFile staged = files.stage(path, target.tag(), /* resume= */ true)) {
      try {
        if (length == 0) {
          checkQuota(path, target.size());
        }
        append(staged, offset, piece, !target.tag().isEmpty());
        if (staged.position() != target.size()) {
          staged.checkpoint();
          return new Result(staged.position(), Optional.empty());
        }
        FileStatus file =
            replaced.isPresent()
                ? UploadRules.replace(staged, replaced.get(), target.keepLinks())
                : staged.publish(
                    UploadRules.attributes(
                        rules.hasDefaultAcl(UploadRules.parent(path)), false, target.modified()),
                    false);
        return new Result(target.size(), Optional.of(file));
      } catch (SkerryException e) {
        if (e.errorCode() == ErrorCode.QUOTA_EXCEEDED) {
          staged.discard(); // it would make the quota look full
        }
        throw e;
      }
    }
  }

  /// Compares only with the whole quota, because the usage includes abandoned uploads, which the
  /// server deletes when it needs their space.
  private void checkQuota(String path, long size) throws SkerryException {
    long quota = files.space(UploadRules.parent(path)).quotaBytes();
    if (quota > 0 && size > quota) {
      throw SkerryException.of(
          ErrorCode.QUOTA_EXCEEDED, path, "The file is larger than the whole quota");
    }
  }

  /// Appends the part of the body that follows the stored data, if there is no gap between them.
  private static void append(StagedFile staged, long offset, InputStream body, boolean resumable)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long position = offset;
    try {
      for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
        long stored = staged.position() - position;
        if (stored >= 0 && stored < count) {
          staged.write(buffer, (int) stored, count - (int) stored);
        }
        position += count;
      }
    } catch (IOException e) {
      if (resumable && !(e instanceof SkerryException)) {
        staged.checkpoint(); // the sender has disconnected
      }
      throw e;
    }
  }
}
