package io.skerry.metadata.command;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.KEY;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.command.gc.ExpireVersions;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.query.ListVersions;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.VersionPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Saves files in a namespace with versions. Tests identify each content by its size.
public final class VersionFixture {
  private final MetadataFixture fixture;
  private final Map<Caller, Long> sessions = new HashMap<>();

  public VersionFixture(MetadataFixture fixture) {
    this.fixture = fixture;
    set(NamespaceSettings.of(NamespaceSetting.VERSIONS, 10));
  }

  public void set(NamespaceSettings update) {
    fixture.runOk(NamespaceUpdates.of(ADMIN, "demo", update));
  }

  public void run(Caller caller, Command command) {
    Outcome outcome = fixture.submit(new Submission(caller, Optional.empty(), command));
    assertTrue(outcome instanceof Outcome.Done, () -> command + ": " + outcome);
  }

  /// Opens or creates a file, then writes its first `size` bytes.
  public void save(Caller caller, String path, int size) {
    var none = new AllocationRequest(session(caller), 0, 0, List.of(), 0);
    run(
        caller,
        fixture.exists(path)
            ? new OpenForWrite(fixture.tick(), caller, at(path), KEY, none)
            : fixture.create(caller, path, 0666, none));
    write(caller, path, 0, size);
  }

  public void save(String path, int... sizes) {
    for (int size : sizes) {
      save(ALICE, path, size);
    }
  }

  /// Commits to a file that is already open.
  public void write(Caller caller, String path, long offset, int length) {
    long session = session(caller);
    ChunkId chunk = fixture.allocateChunks(caller, session, 1).getFirst();
    run(
        caller,
        fixture.commit(
            caller,
            session,
            fixture.stat(path),
            fixture.writtenChunk(session, chunk, offset, length, 3)));
  }

  private long session(Caller caller) {
    return sessions.computeIfAbsent(caller, fixture::openSession);
  }

  public void move(String from, String to) {
    run(ALICE, new Rename(fixture.tick(), ALICE, at(from), at(to), Rename.RenameMode.REPLACE));
  }

  public void delete(String path, boolean permanently) {
    run(ALICE, new DeleteTree(fixture.tick(), ALICE, at(path), permanently));
  }

  /// Returns the history of a path, or nothing if the caller may not see any.
  public List<ListVersions.Entry> list(Caller caller, String path) {
    try {
      return new ListVersions(caller, at(path)).execute(fixture.store());
    } catch (RejectedException e) {
      return List.of();
    }
  }

  public void assertHistory(Caller caller, String path, Integer... sizes) {
    assertEquals(
        List.of(sizes),
        list(caller, path).stream().map(it -> (int) it.file().size()).toList(),
        path);
  }

  public long count() {
    return fixture.store().counter(Counter.Kind.FILE_VERSIONS, NAMESPACE);
  }

  /// Completes the background deletion of trees, discarded versions and history rows.
  public void settle() {
    while (!fixture.store().all(DetachedInode.class).isEmpty()) {
      fixture.runOk(new PurgeStep(fixture.tick(), 500, PurgeStep.Start.BEGINNING));
    }
    while (!fixture
        .store()
        .scan(DeletedDentry.of(NAMESPACE, DeletedDirectory.DISCARDED), 1)
        .isEmpty()) {
      fixture.runOk(new ExpireVersions(NAMESPACE, VersionPolicy.DISABLED, List.of(), List.of()));
    }
    new HistoryFixture(fixture).reclaim();
  }
}
