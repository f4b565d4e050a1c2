package io.skerry.testkit.consistency;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.client.spi.WriteDelegation;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/// A directory under a write delegation, whose recall the test answers itself.
record DelegatedTree(WriteDelegation delegation, FileStatus root, CountDownLatch recalled)
    implements AutoCloseable {
  static DelegatedTree create(FileSystem files, String path) throws SkerryException {
    CountDownLatch recalled = new CountDownLatch(1);
    WriteDelegation delegation =
        files.extension(WriteDelegation.Source.class).acquire(path, recalled::countDown);
    return new DelegatedTree(delegation, delegation.createDirectory(path, 0755, 0), recalled);
  }

  static <T> Future<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofVirtual().start(task);
    return task;
  }

  String path(String name) throws SkerryException {
    return InodePath.of(root.path(), root.inode()) + '/' + name;
  }

  WriteDelegation.Create file(String name, int bytes) throws SkerryException {
    return new WriteDelegation.Create(
        delegation.reserveInode(),
        NewEntry.file(path(name), ByteBuffer.allocate(bytes), EntryAttributes.ofMode(0644)),
        Instant.now(),
        Instant.now());
  }

  WriteDelegation.Update chmod(String name, int mode) throws SkerryException {
    return new WriteDelegation.Update(path(name), EntryAttributes.ofMode(mode), Instant.now());
  }

  /// Commits changes that must all succeed.
  List<FileStatus> commit(WriteDelegation.Change... changes) {
    return delegation.commit(List.of(changes)).stream()
        .map(it -> assertInstanceOf(CreateOutcome.Created.class, it, it::toString).status())
        .toList();
  }

  /// Runs an access that must wait for a recall, which is answered by committing the file `late`.
  <T> T recallBy(Callable<T> access) throws Exception {
    Future<T> waiting = inBackground(access);
    assertTrue(recalled.await(30, TimeUnit.SECONDS), "the delegation was not recalled");
    assertFalse(delegation.isValid());
    commit(file("late", 7));
    assertFalse(waiting.isDone());
    delegation.close();
    return waiting.get();
  }

  @Override
  public void close() {
    delegation.close();
  }
}
