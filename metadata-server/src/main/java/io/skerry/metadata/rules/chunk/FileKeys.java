package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ModeOrigin;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;

/// Rules for adding and replacing file keys.
public final class FileKeys {
  private static final int ANY_READ = 0444;

  private FileKeys() {}

  /// Returns whether a file key is unusable because the namespace key that wraps it was destroyed.
  public static boolean isDestroyed(StateReader state, int namespace, long id) {
    Namespace row = state.get(Namespace.key(namespace)).orElseThrow();
    if (row.keyVersion() == 1 && !row.isErased()) {
      return false;
    }
    int oldest = oldestKeyVersion(state, namespace);
    return state
        .get(FileKey.key(namespace, id))
        .filter(key -> key.wrapped().version() >= oldest)
        .isEmpty();
  }

  /// Marks the file's key as exposed if the change may have revoked a user's read access. That user
  /// may know the key, so it must not encrypt new data.
  public static Inode markExposedIfRestricted(Inode before, Inode after) {
    Inode.Ownership old = before.ownership();
    Inode.Ownership updated = after.ownership();
    boolean restricted =
        old.uid() != updated.uid()
            || old.gid() != updated.gid()
            || before.extras().acl() != after.extras().acl()
            || (old.mode() & ~updated.mode() & ANY_READ) != 0
            || (old.origin() == ModeOrigin.DEFAULT && updated.origin() != ModeOrigin.DEFAULT);
    return restricted && after.fileKey() != 0
        ? after.withExtras(after.extras().withKeyExposed(true))
        : after;
  }

  /// Returns whether new data needs a new key: the current one is destroyed, or it is exposed and
  /// the file is not open.
  public static boolean needsNewKey(StateReader state, Inode file, boolean open) {
    return FileKeys.isDestroyed(state, file.namespace(), file.fileKey())
        || (file.extras().keyExposed() && !open);
  }

  /// Stores a new file key. Fails with RETRY if it is wrapped by an outdated namespace key, because
  /// rewrapping could miss it and it would be lost with that version.
  ///
  /// @return the ID of the key
  public static long add(Overlay state, int namespace, WrappedKey wrapped)
      throws RejectedException {
    boolean current =
        state
            .get(Namespace.key(namespace))
            .filter(row -> row.keyVersion() == wrapped.version() && !row.isErased())
            .isPresent();
    if (!current) {
      throw new RejectedException(ErrorCode.RETRY, "The namespace key changed during the request");
    }
    long id = state.next(Counter.Kind.FILE_KEY, namespace);
    state.put(new FileKey(namespace, id, wrapped, 0, true));
    return id;
  }

  /// Returns the oldest namespace key version that may still wrap a usable file key.
  public static int oldestKeyVersion(StateReader state, int namespace) {
    long version = state.counter(Counter.Kind.OLDEST_KEY_VERSION, namespace);
    return Math.max(1, (int) version);
  }

  /// Returns whether a re-encryption of the namespace replaces this key.
  public static boolean isOld(StateReader state, int namespace, long id) {
    return state.get(Reencryption.key(namespace)).filter(it -> it.isOld(id)).isPresent();
  }

  /// Returns whether a writer may commit chunks to the file under this key.
  public static boolean accepts(StateReader state, Inode file, long id) {
    for (long key = file.fileKey(); key != 0; key = previous(state, file.namespace(), key)) {
      if (key == id) {
        return true;
      }
    }
    return false;
  }

  /// Returns the [FileKey#previous] of a key, or 0 if there is no such key.
  public static long previous(StateReader state, int namespace, long id) {
    return state.get(FileKey.key(namespace, id)).map(FileKey::previous).orElse(0L);
  }

  /// Gives the file a new key without fencing the writers that have it open.
  ///
  /// @return the ID of the new key
  public static long replace(Overlay state, Inode file, WrappedKey wrapped)
      throws RejectedException {
    long id = add(state, file.namespace(), wrapped);
    state.put(new FileKey(file.namespace(), id, wrapped, 0, true, file.fileKey()));
    Inode rekeyed = file.withFileKey(id);
    state.put(rekeyed);
    state.leases().recordOldKeyWriter(file.namespace(), file.id());
    releasePrevious(state, rekeyed);
    return id;
  }

  /// Releases the file's previous keys unless a writer may still use one.
  static void releasePrevious(Overlay state, Inode file) {
    long previous = previous(state, file.namespace(), file.fileKey());
    if (previous != 0 && !state.leases().hasOldKeyWriter(file.namespace(), file.id())) {
      ChunkReferences.releaseFileKey(state, file.namespace(), previous);
      state.put(
          state.get(FileKey.key(file.namespace(), file.fileKey())).orElseThrow().withPrevious(0));
    }
  }
}
