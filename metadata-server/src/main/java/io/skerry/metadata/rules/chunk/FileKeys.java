package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.WrappedKey;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;

/// Rules for adding and replacing file keys.
public final class FileKeys {
  private static final int ANY_READ = 0444;

  private FileKeys() {}

  /// Returns whether a file key is unusable because the namespace key that wraps it was destroyed.
  public static boolean lost(StateReader state, int namespace, long id) {
    Namespace row = state.get(Namespace.key(namespace)).orElseThrow();
    if (row.keyVersion() == 1 && !row.erased()) {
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
  public static Inode guarded(Inode before, Inode after) {
    Inode.Ownership old = before.ownership();
    Inode.Ownership now = after.ownership();
    boolean fewer =
        old.uid() != now.uid()
            || old.gid() != now.gid()
            || before.extras().acl() != after.extras().acl()
            || (old.mode() & ~now.mode() & ANY_READ) != 0;
    return fewer && after.fileKey() != 0
        ? after.withExtras(after.extras().withKeyKnown(true))
        : after;
  }

  /// Returns whether new data needs a new key: the current one is destroyed, or it is exposed and
  /// the file is not open.
  public static boolean spent(StateReader state, Inode file, boolean held) {
    return FileKeys.lost(state, file.namespace(), file.fileKey())
        || (file.extras().keyKnown() && !held);
  }

  /// Stores a new file key. Fails with RETRY if it is wrapped by an outdated namespace key, because
  /// rewrapping could miss it and it would be lost with that version.
  public static void add(Overlay state, int namespace, long id, WrappedKey wrapped)
      throws RejectedException {
    boolean present =
        state
            .get(Namespace.key(namespace))
            .filter(row -> row.keyVersion() == wrapped.version() && !row.erased())
            .isPresent();
    if (!present) {
      throw new RejectedException(ErrorCode.RETRY, "The namespace key changed during the request");
    }
    state.put(new FileKey(namespace, id, wrapped, 0, true));
  }

  /// Returns the oldest namespace key version that may still wrap a usable file key.
  public static int oldestKeyVersion(StateReader state, int namespace) {
    long version =
        state.get(Counter.key(Counter.Kind.KEYS_UNDER, namespace)).map(Counter::last).orElse(0L);
    return Math.max(1, (int) version);
  }
}
