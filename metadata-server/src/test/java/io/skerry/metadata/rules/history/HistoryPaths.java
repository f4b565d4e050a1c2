package io.skerry.metadata.rules.history;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.fs.Rename;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.function.Executable;

/// Creates restore points in a [MetadataFixture] and reads them by path.
record HistoryPaths(MetadataFixture fixture) {
  void snapshot(String name) {
    fixture.runOk(state ->
        Outcome.done(
            RestorePoints.createSnapshot(state, NAMESPACE, new Name(name), "test", 1)
                .generation()));
  }

  /// Creates a file version and returns its path.
  String version(String path) {
    Inode file = fixture.stat(path);
    InodeId directory = new InodeId(file.parent());
    Name name = new Name(file.extras().name());
    Command create =
        state ->
            Outcome.done(RestorePoints.createVersion(state, file, directory, name, 1).generation());
    return "/.snapshots/@" + fixture.runOk(create).ids().getFirst();
  }

  /// Writes a new chunk at offset 0.
  ChunkId write(String path, int length) {
    long session = fixture.openSession(ALICE);
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(
            ALICE,
            session,
            fixture.stat(path),
            fixture.writtenChunk(session, chunk, 0, length, 3)));
    return chunk;
  }

  List<ChunkId> read(Caller caller, FileTarget file) throws RejectedException {
    return new OpenForRead(caller, file, 0, 10, 0)
        .execute(fixture.store()).extents().stream().map(Extent::chunk).toList();
  }

  /// Lists a directory with one entry per page.
  List<String> list(Caller caller, String path) throws RejectedException {
    List<Name> names = new ArrayList<>();
    ListDirectory.Page page;
    do {
      Optional<Name> after = names.reversed().stream().findFirst();
      page =
          new ListDirectory(caller, at(path), after, 1, /* namesOnly= */ false)
              .execute(fixture.store());
      page.entries().forEach(entry -> names.add(entry.name()));
    } while (page.more());
    return names.stream().map(Name::value).toList();
  }

  static FileTarget byId(InodeId id) {
    return new FileTarget(NAMESPACE, id, List.of());
  }

  static Rename rename(String from, String to) {
    return new Rename(1, ALICE, at(from), at(to), Rename.RenameMode.REPLACE);
  }

  static void assertFails(ErrorCode code, Executable query) {
    assertEquals(code, assertThrows(RejectedException.class, query).code());
  }
}
