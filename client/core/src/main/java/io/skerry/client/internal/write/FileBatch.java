package io.skerry.client.internal.write;

import io.skerry.client.CreateOutcome;
import io.skerry.client.SmallFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.content.BatchWriters;
import io.skerry.client.internal.content.DataContext;
import io.skerry.client.internal.content.WriteHandle;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.internal.storage.Failures;
import io.skerry.proto.types.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Creates many files concurrently, each with one ordinary create-with-data command (ADR 0016). The
/// calling thread allocates keys and chunks while earlier files commit.
public final class FileBatch {
  private final DataContext context;
  private final Map<String, HandlePool> namespaces = new HashMap<>();

  private FileBatch(DataContext context) {
    this.context = context;
  }

  /// Waits until every file is durable or has failed. An interrupt fails the files not yet started.
  public static List<CreateOutcome> create(DataContext context, List<SmallFile> files) {
    FileBatch batch = new FileBatch(context);
    List<CompletableFuture<CreateOutcome>> outcomes = new ArrayList<>(files.size());
    for (SmallFile file : files) {
      try {
        outcomes.add(batch.start(file, files.size() - outcomes.size()));
      } catch (SkerryException e) {
        outcomes.add(CompletableFuture.completedFuture(new CreateOutcome.Failed(e)));
      }
    }
    batch.namespaces.forEach(
        (name, pool) ->
            pool.ready.forEach(handle -> context.allocationReleaser().add(name, handle)));
    return outcomes.stream().map(CompletableFuture::join).toList();
  }

  /// @param remaining number of files left in the batch, including this one
  private CompletableFuture<CreateOutcome> start(SmallFile file, int remaining)
      throws SkerryException {
    RemotePath path = RemotePath.parse(file.path());
    if (path.isClusterRoot() || path.isNamespaceRoot()) {
      throw SkerryException.of(ErrorCode.INVALID_ARGUMENT, file.path());
    }
    try {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      HandlePool pool = namespaces.computeIfAbsent(path.namespace(), name -> new HandlePool());
      WriteHandle handle = pool.take(path, remaining);
      return context.batches().start(file.content().remaining(), () -> write(path, file, handle));
    } catch (InterruptedException e) {
      throw Failures.interrupted(path, e);
    }
  }

  private CreateOutcome write(RemotePath path, SmallFile file, WriteHandle handle) {
    ContentWriter writer = ContentWriter.of(context, path, file.options(), handle);
    ByteBuffer content = file.content();
    try {
      writer.write(
          content.array(), content.arrayOffset() + content.position(), content.remaining());
      writer.close();
      return new CreateOutcome.Created(writer.status());
    } catch (SkerryException e) {
      return new CreateOutcome.Failed(e);
    } catch (RuntimeException e) {
      return new CreateOutcome.Failed(Failures.internal(path, e));
    } finally {
      writer.abort();
    }
  }

  /// Preallocated keys and chunks for one namespace. If an allocation fails, the namespace's
  /// remaining files fail immediately instead of each waiting for a timeout.
  private final class HandlePool {
    private final Deque<WriteHandle> ready = new ArrayDeque<>();
    private Optional<SkerryException> failure = Optional.empty();

    WriteHandle take(RemotePath path, int remaining) throws SkerryException {
      while (!ready.isEmpty() && !context.preallocated().isUsable(path, ready.element())) {
        context.allocationReleaser().add(path.namespace(), ready.remove());
      }
      if (ready.isEmpty() && failure.isEmpty()) {
        try {
          int files = Math.min(remaining, BatchWriters.MAX_CONCURRENT_FILES);
          ready.addAll(context.calls().preallocate(path, files, context.nodes().suspects()));
        } catch (SkerryException e) {
          failure = Optional.of(e);
        }
      }
      if (failure.isPresent()) {
        throw notCreated(path, failure.get());
      }
      return ready.remove();
    }
  }

  /// Maps OUTCOME_UNKNOWN to UNAVAILABLE: whatever happened to the allocation, the file was not
  /// created.
  private static SkerryException notCreated(RemotePath path, SkerryException cause) {
    ErrorCode code =
        cause.errorCode() == ErrorCode.OUTCOME_UNKNOWN ? ErrorCode.UNAVAILABLE : cause.errorCode();
    return path.failure(code, code.text(), cause);
  }
}
