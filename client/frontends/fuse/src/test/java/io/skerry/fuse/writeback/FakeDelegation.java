package io.skerry.fuse.writeback;

import io.skerry.client.CreateOutcome;
import io.skerry.client.FileEditor;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.WriteDelegation;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Records committed changes as text. Commits wait until [#resume] is called.
final class FakeDelegation implements WriteDelegation {
  static final int UID = 1_000;

  final List<String> committed = new CopyOnWriteArrayList<>();
  final Map<String, ErrorCode> failures = new ConcurrentHashMap<>();
  final CompletableFuture<Boolean> firstCommit = new CompletableFuture<>();

  /// Completes with the changes that had been committed when the delegation was returned.
  final CompletableFuture<List<String>> returned = new CompletableFuture<>();

  volatile boolean valid = true;

  /// Makes commits throw, as a defect in the library would.
  volatile boolean broken;

  volatile boolean refusesEdits;
  volatile Runnable recall = () -> {};
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private final AtomicLong lastInode = new AtomicLong(1);

  static FileStatus directory(long inode) {
    Instant time = Instant.EPOCH;
    return new FileStatus(
        "/demo",
        "",
        FileType.DIRECTORY,
        0755,
        "",
        "",
        UID,
        UID,
        0,
        2,
        time,
        time,
        time,
        1,
        Optional.empty(),
        inode,
        0,
        false,
        false,
        0,
        0);
  }

  /// Returns a file system that grants this delegation.
  FileSystem files() {
    Source source =
        (_, onRecall) -> {
          recall = onRecall;
          return this;
        };
    return proxy(
        FileSystem.class,
        (_, method, _) ->
            switch (method.getName()) {
              case "extension" -> source;
              case "createDirectory" -> directory(reserveInode());
              default -> throw new UnsupportedOperationException(method.getName());
            });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  void resume() {
    resumed.complete(true);
  }

  @Override
  public Holder holder() {
    return new Holder(UID, UID, Set.of(UID), false);
  }

  @Override
  public boolean isValid() {
    return valid;
  }

  @Override
  public long reserveInode() {
    return lastInode.incrementAndGet();
  }

  @Override
  public FileStatus createDirectory(String path, int mode, int umask) {
    return directory(reserveInode());
  }

  @Override
  public List<CreateOutcome> commit(List<Change> changes) {
    firstCommit.complete(true);
    resumed.join();
    if (broken) {
      throw new IllegalStateException("broken");
    }
    return changes.stream()
        .map(change ->
            switch (change) {
              case Update it ->
                  apply(it.path(), " mode " + Integer.toOctalString(it.attributes().mode()));
              case Create it ->
                  apply(
                      it.entry().path(),
                      it.entry().kind() instanceof NewEntry.RegularFile file
                          ? "=" + StandardCharsets.UTF_8.decode(file.content())
                          : "");
            })
        .toList();
  }

  private CreateOutcome apply(String path, String detail) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    ErrorCode failure = failures.get(name);
    if (failure != null) {
      return new CreateOutcome.Failed(SkerryException.of(failure, path));
    }
    committed.add(name + detail);
    return new CreateOutcome.Created(directory(0));
  }

  @Override
  public FileEditor edit(String path) throws SkerryException {
    if (refusesEdits) {
      throw SkerryException.of(ErrorCode.LOCK_LOST, path);
    }
    return proxy(
        FileEditor.class,
        (_, method, _) -> {
          throw new UnsupportedOperationException(method.getName());
        });
  }

  @Override
  public void close() {
    returned.complete(List.copyOf(committed));
  }
}
