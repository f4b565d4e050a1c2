package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.keys.WrappedKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Rewraps one page of file keys with the current namespace key. File data does not change.
/// Outcome: 0 if the namespace key has changed again, otherwise 1.
///
/// @param version the current key version
/// @param through ID of the last file key scanned
/// @param last whether this is the final page
/// @param keys the keys that needed rewrapping
public record RewrapFileKeys(
    int namespace, int version, long through, boolean last, List<RewrappedKey> keys)
    implements Command {
  /// A file key wrapped by the current namespace key.
  @SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
  public record RewrappedKey(long id, byte[] wrapped) {}

  public RewrapFileKeys {
    keys = List.copyOf(keys);
  }

  /// Returns whether no file key depends on a retired namespace key.
  public static boolean isComplete(StateReader state, Namespace namespace) {
    return FileKeys.oldestKeyVersion(state, namespace.id()) >= namespace.keyVersion();
  }

  /// Prepares the next step. Returns empty if rewrapping is complete, or if the data group has not
  /// imported the current key and so still accepts file keys wrapped by the previous one.
  ///
  /// @param maxKeys maximum number of keys to scan
  /// @param rewrap wraps a key with the current version; returns empty if it cannot be unwrapped
  public static Optional<RewrapFileKeys> next(
      StateReader state,
      Namespace namespace,
      int maxKeys,
      Function<FileKey, Optional<byte[]>> rewrap) {
    int id = namespace.id();
    int version = namespace.keyVersion();
    if (isComplete(state, namespace)
        || state.get(namespace.key()).filter(row -> row.keyVersion() == version).isEmpty()) {
      return Optional.empty();
    }
    long through = state.counter(Counter.Kind.KEYS_REWRAPPED, id);
    List<FileKey> page = state.scan(FileKey.of(id).after(FileKey.key(id, through)), maxKeys);
    List<RewrappedKey> keys = new ArrayList<>();
    for (FileKey key : page) {
      if (key.wrapped().version() < version) {
        rewrap.apply(key).ifPresent(wrapped -> keys.add(new RewrappedKey(key.id(), wrapped)));
      }
    }
    long last = page.isEmpty() ? through : page.get(page.size() - 1).id();
    return Optional.of(new RewrapFileKeys(id, version, last, page.size() < maxKeys, keys));
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Optional<Namespace> current = state.get(Namespace.key(namespace));
    if (current.filter(row -> row.keyVersion() == version && !row.isErased()).isEmpty()) {
      return Outcome.done(0L);
    }
    for (RewrappedKey rewrapped : keys) {
      state
          .get(FileKey.key(namespace, rewrapped.id()))
          .filter(row -> row.wrapped().version() < version)
          .ifPresent(
              row -> state.put(row.withWrapped(new WrappedKey(version, rewrapped.wrapped()))));
    }
    if (last) {
      state.delete(Counter.key(Counter.Kind.KEYS_REWRAPPED, namespace));
      state.put(new Counter(Counter.Kind.OLDEST_KEY_VERSION, namespace, version));
    } else {
      state.put(new Counter(Counter.Kind.KEYS_REWRAPPED, namespace, through));
    }
    return Outcome.done(1L);
  }

  /// Returns whether the root group lacks a key version that the data group may still need, which
  /// is possible if their snapshots were taken at different times.
  public static boolean hasMissingVersions(
      StateReader root, StateReader data, Namespace namespace) {
    return !missingVersions(root, data, namespace).isEmpty();
  }

  /// Returns the key versions that the data group may need and the root group lacks.
  public static List<Integer> missingVersions(
      StateReader root, StateReader data, Namespace namespace) {
    return IntStream.range(FileKeys.oldestKeyVersion(data, namespace.id()), namespace.keyVersion())
        .filter(version -> root.get(RetiredKey.key(namespace.id(), version)).isEmpty())
        .boxed()
        .toList();
  }
}
