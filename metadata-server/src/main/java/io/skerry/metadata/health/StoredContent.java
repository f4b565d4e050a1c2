package io.skerry.metadata.health;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.content.ContentKind;
import io.skerry.proto.types.InodeId;
import java.util.Optional;

/// Looks up the [ContentKind] that writers reported for the present and earlier contents of files.
record StoredContent(StateReader state, int namespace) {
  private static final int MAX_VERSIONS = 8;

  /// Returns whether a file has a name and holds ciphertext.
  boolean isEncrypted(InodeId file) {
    return state.get(Inode.key(namespace, file)).filter(it -> it.links() > 0).isPresent()
        && kind(state, file) == ContentKind.ENCRYPTED;
  }

  /// Returns a file as it was when it last held plain data, if that is still stored.
  ///
  /// @param oldestVersion the oldest data version to consider
  Optional<Inode> lastPlain(InodeId file, long oldestVersion) {
    if (kind(state, file) == ContentKind.PLAIN) {
      return state.get(Inode.key(namespace, file));
    }
    for (FileVersion version : state.scan(FileVersion.of(namespace, file), MAX_VERSIONS)) {
      StateReader then = new GenerationReader(state, version);
      Optional<Inode> earlier =
          then.get(Inode.key(namespace, file)).filter(it -> it.version() >= oldestVersion);
      if (earlier.isEmpty() || kind(then, file) == ContentKind.PLAIN) {
        return earlier;
      }
    }
    return Optional.empty();
  }

  private ContentKind kind(StateReader view, InodeId file) {
    return view.get(Extent.key(namespace, file, 0))
        .flatMap(first -> view.get(Chunk.key(first.chunk())))
        .map(Chunk::contentKind)
        .orElse(ContentKind.UNCLEAR);
  }
}
