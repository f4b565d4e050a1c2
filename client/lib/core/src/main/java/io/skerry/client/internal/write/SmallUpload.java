package io.skerry.client.internal.write;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.Failures;
import io.skerry.proto.rpc.InitialFileData;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Stores data that is in memory under a preallocated key, so that one request can commit it.
public final class SmallUpload {
  private SmallUpload() {}

  /// Uploads and commits the data.
  ///
  /// @return the response, or empty if nothing was committed for a reason that a staged file can
  ///   overcome, such as a changed policy or a lost session
  public static <R> Optional<R> tryCommit(
      DataContext context,
      RemotePath path,
      ByteBuffer content,
      Committer<InitialFileData, R> committer)
      throws SkerryException {
    WriteHandle handle = context.preallocated().take(path, context.nodes().suspects());
    long session = handle.chunks().isEmpty() ? 0 : handle.chunks().get(0).session();
    BatchUpload upload =
        new BatchUpload(
            context, path, handle, session, content.remaining() <= handle.inlineBytes());
    boolean committed = false;
    try {
      upload.start(content);
      R reply = committer.commit(upload.await());
      committed = true;
      return Optional.of(reply);
    } catch (SkerryException e) {
      ErrorCode code = e.errorCode();
      if (code == ErrorCode.NOT_INLINE || CommitTracker.INVALID_KEY_ERRORS.contains(code)) {
        context.preallocated().invalidate(path);
        return Optional.empty();
      }
      if (code == ErrorCode.STALE_EPOCH) {
        return Optional.empty();
      }
      throw e;
    } catch (InterruptedException e) {
      throw Failures.interrupted(path, e);
    } finally {
      upload.release(committed);
    }
  }
}
