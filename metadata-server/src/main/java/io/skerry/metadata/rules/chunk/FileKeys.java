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

/// How file keys come in, and whether they can still be opened.
public final class FileKeys {
  private static final int ANY_READ = 0444;

  private FileKeys() {}

  /// Whether nobody can open a file key any more, since the key of its namespace was destroyed.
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

  /// A file whose rights have changed, with a note if somebody who could read it no longer can: he
  /// may know its key, which must not seal what is written from now on.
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

  /// Whether new content needs another key, and nobody writes under the present one now.
  public static boolean spent(StateReader state, Inode file, boolean held) {
    return FileKeys.lost(state, file.namespace(), file.fileKey())
        || (file.extras().keyKnown() && !held);
  }

  /// One that was wrapped before the namespace got another key would be overlooked when all are
  /// wrapped anew, and lost with the old version: it is asked for again.
  public static void add(Overlay state, int namespace, long id, WrappedKey wrapped)
      throws RejectedException {
    boolean present =
        state
            .get(Namespace.key(namespace))
            .filter(row -> row.keyVersion() == wrapped.version() && !row.erased())
            .isPresent();
    if (!present) {
      throw new RejectedException(ErrorCode.RETRY, "The namespace has got another key");
    }
    state.put(new FileKey(namespace, id, wrapped, 0, true));
  }

  /// The oldest version of a namespace's key that may wrap a file key which can still be opened.
  public static int oldestKeyVersion(StateReader state, int namespace) {
    long version =
        state.get(Counter.key(Counter.Kind.KEYS_UNDER, namespace)).map(Counter::last).orElse(0L);
    return Math.max(1, (int) version);
  }
}
