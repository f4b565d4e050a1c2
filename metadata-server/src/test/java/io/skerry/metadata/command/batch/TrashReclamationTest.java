package io.skerry.metadata.command.batch;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.TrashFixture;
import io.skerry.metadata.command.VersionFixture;
import io.skerry.metadata.command.fs.MakeDirectory;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The trash never makes a quota reject a request, and a rejected request never empties it.
final class TrashReclamationTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final TrashFixture trash = new TrashFixture(fixture);
  private final VersionFixture files = new VersionFixture(fixture);
  private final long session = fixture.openSession(ALICE);
  private long requests;

  @BeforeEach
  void setUp() {
    trash.setRetention(3_600);
    fixture.mkdir(ALICE, "q", 0777);
  }

  private void limit(boolean directory, long bytes, long inodes) {
    fixture.runOk(
        directory
            ? new SetDirectoryQuota(ADMIN, at("q"), new Namespace.Quota(bytes, inodes))
            : NamespaceUpdates.quota(ADMIN, "demo", new Namespace.Quota(bytes, inodes)));
  }

  /// Submits a request as a client does, and returns "done" or the error.
  private String request(Command command) {
    requests++;
    Submission submission =
        new Submission(ALICE, Optional.of(new RequestKey(session, requests, requests, 0)), command);
    Outcome outcome = fixture.submit(submission);
    for (int i = 0;
        i < 20 && outcome instanceof Outcome.Rejected it && it.code() == ErrorCode.RETRY;
        i++) {
      outcome = fixture.submit(submission);
    }
    return outcome instanceof Outcome.Rejected it ? it.code().name() : "done";
  }

  private String write(String path, int bytes) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    return request(
        fixture.commit(
            ALICE,
            session,
            fixture.createFile(ALICE, path, 0644),
            fixture.writtenChunk(session, chunk, 0, bytes, 3)));
  }

  private MakeDirectory mkdir(String path) {
    return new MakeDirectory(fixture.tick(), ALICE, at(path), Mode.of(0755));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictsOnlyTheOldestEntriesThatAWriteNeeds(boolean directory) {
    limit(directory, 1_000, 0);
    for (String name : List.of("q/a", "q/b", "q/c")) {
      assertEquals("done", write(name, 300));
      trash.remove(ALICE, name);
    }
    assertEquals("done", write("q/d", 600));
    assertEquals(List.of("/q/c"), trash.list(ALICE, ""));
    files.assertHistory(ALICE, "q/a"); // its version counts toward the quota too
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeThatCannotFitEvictsNothing(boolean directory) {
    limit(directory, 1_000, 0);
    assertEquals("done", write("q/kept", 500));
    assertEquals("done", write("q/deleted", 100));
    trash.remove(ALICE, "q/deleted");
    assertEquals("QUOTA_EXCEEDED", write("q/large", 501));
    assertEquals(List.of("/q/deleted"), trash.list(ALICE, ""));
  }

  @Test
  void directoryQuotaSkipsAnyNumberOfUnrelatedEntries() {
    limit(true, 0, 2);
    for (int i = 0; i < 2_500; i++) {
      fixture.mkdir(ALICE, "other", 0755);
      trash.remove(ALICE, "other");
    }
    assertEquals("done", request(mkdir("q/a")));
    assertEquals("QUOTA_EXCEEDED", request(mkdir("q/b")));
    trash.remove(ALICE, "q/a");
    assertEquals("done", request(mkdir("q/b")));
    assertEquals(2_500 + 3, fixture.store().counter(Counter.Kind.INODES_LIVE, NAMESPACE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeTreeIsPurgedAcrossRetries(boolean sequence) {
    fixture.mkdir(ALICE, "tree", 0755);
    for (int i = 0; i < 3_000; i++) {
      fixture.createFile(ALICE, "tree/a" + i, 0644);
    }
    files.save("tree/z", 900);
    files.save("newer", 100);
    trash.remove(ALICE, "tree");
    trash.remove(ALICE, "newer");
    fixture.advance(Duration.ofDays(8));
    limit(false, 1_000, 0);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    ClientCommand commit =
        fixture.commit(
            ALICE,
            session,
            fixture.createFile(ALICE, "f", 0644),
            fixture.writtenChunk(session, chunk, 0, 900, 3));

    assertEquals(
        "done", request(sequence ? new CommandSequence(NAMESPACE, List.of(commit)) : commit));
    assertEquals(900, fixture.stat("f").size());
    assertEquals(List.of("/newer"), trash.list(ALICE, ""));
  }
}
