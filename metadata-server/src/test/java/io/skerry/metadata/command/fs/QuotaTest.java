package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.query.FileSystemSpace;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QuotaTest {
  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);

  private void limit(long bytes, long inodes) {
    fixture.done(NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(bytes, inodes)));
  }

  private CommitFile write(Inode file, long offset, int bytes) {
    NewChunk chunk =
        fixture.written(session, fixture.chunks(ALICE, session, 1).get(0), offset, bytes, 3);
    return fixture.commit(ALICE, session, file, chunk);
  }

  private FileSystemSpace.Space space() {
    try {
      return new FileSystemSpace(NAMESPACE).execute(fixture.store());
    } catch (RejectedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void contentUpToTheLastByteAndNoMore() {
    Inode file = fixture.file(ALICE, "f", 0644);
    limit(100, 0);

    fixture.done(write(file, 0, 60));
    fixture.done(write(file, 60, 40));
    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write(file, 100, 1));

    assertEquals(100, space().usedBytes());
    assertEquals(100, fixture.stat("f").size(), "what was refused changed nothing");
  }

  @Test
  void whatReplacesAsMuchIsTakenAndWhatGoesMakesRoom() {
    Inode file = fixture.file(ALICE, "f", 0644);
    limit(100, 0);
    fixture.done(write(file, 0, 100));

    fixture.done(write(file, 20, 50));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 40));
    assertEquals(40, space().usedBytes());
    fixture.done(write(file, 40, 60));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f")));
    assertEquals(0, space().usedBytes());
  }

  @Test
  void holesDoNotCount() {
    Inode file = fixture.file(ALICE, "f", 0644);
    limit(10, 0);
    fixture.done(write(file, 1_000_000, 10));
    assertEquals(10, space().usedBytes());
  }

  @Test
  void aNumberOfFilesAndDirectories() {
    limit(0, 3); // the root is one
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/f", 0644);
    fixture.rejected(
        ErrorCode.QUOTA_EXCEEDED, new MakeDirectory(fixture.tick(), ALICE, at("e"), Mode.of(0755)));

    fixture.done(new MakeLink(fixture.tick(), ALICE, at("d/f"), at("again")));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("again")));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("d/f")));
    fixture.directory(ALICE, "e", 0755);
    assertEquals(3, space().inodes());
  }

  @Test
  void aDeletedTreeCountsUntilItIsPurged() {
    fixture.directory(ALICE, "d", 0755);
    for (int i = 0; i < 50; i++) {
      fixture.done(write(fixture.file(ALICE, "d/f" + i, 0644), 0, 10));
    }
    fixture.done(new DeleteTree(fixture.tick(), ALICE, at("d")));
    assertEquals(500, space().usedBytes());
    while (fixture.done(new PurgeStep(fixture.tick(), 40, PurgeStep.Start.BEGINNING)).ids().get(0)
        == 1) {
      assertTrue(space().usedBytes() < 500);
    }
    assertEquals(0, space().usedBytes());
    assertEquals(1, space().inodes());
  }

  @Test
  void aLimitBelowWhatIsThereRefusesMoreOnly() {
    Inode file = fixture.file(ALICE, "f", 0644);
    fixture.done(write(file, 0, 100));
    limit(50, 1);

    fixture.rejected(ErrorCode.QUOTA_EXCEEDED, write(file, 100, 1));
    fixture.done(write(file, 0, 100));
    fixture.done(new Truncate(fixture.tick(), ALICE, at("f"), 60));

    limit(0, 0);
    fixture.done(write(file, 60, 1_000));
  }

  @Test
  void aRefusalIsRememberedForItsRequest() {
    limit(0, 1);
    RequestKey key = new RequestKey(session, 1, 1);
    Submission submission =
        new Submission(
            ALICE,
            Optional.of(key),
            new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755)));
    Outcome first = fixture.submit(submission);
    limit(0, 0);
    assertEquals(first, fixture.submit(submission));
    assertEquals(
        1L,
        fixture
            .store()
            .get(Counter.key(Counter.Kind.INODES_LIVE, NAMESPACE))
            .orElseThrow()
            .value());
  }

  @Test
  void onlyAdministratorsLimitAndOnlyWhatExists() {
    Namespace.Quota quota = new Namespace.Quota(1, 1);
    fixture.rejected(ErrorCode.NOT_PERMITTED, NamespaceUpdates.quota(ALICE, "demo", quota));
    fixture.rejected(ErrorCode.NOT_FOUND, NamespaceUpdates.quota(ADMIN, "nowhere", quota));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT,
        NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(-1, 0)));
  }
}
