package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.FileKey;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.RetiredKey;
import io.skerry.metadata.model.WrappedKey;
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

/// One step on the way to having all file keys of a namespace under its present key. No byte of a
/// file changes. Outcome: 0 if the namespace has got yet another key meanwhile, otherwise 1.
///
/// @param version of the present key
/// @param through number of the last file key that was looked at
/// @param last whether there was none behind it
/// @param keys those that were under a former version
public record RewrapFileKeys(
    int namespace, int version, long through, boolean last, List<Anew> keys) implements Command {
  /// A file key, wrapped by the present key.
  @SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
  public record Anew(long id, byte[] wrapped) {}

  public RewrapFileKeys {
    keys = List.copyOf(keys);
  }

  /// Whether no file key is left that a former key of the namespace opens.
  public static boolean done(StateReader state, Namespace namespace) {
    return FileKeys.oldestKeyVersion(state, namespace.id()) >= namespace.keyVersion();
  }

  /// The next step. None if all is done, or if the group has not heard of the present key: until
  /// then it takes file keys under the former one.
  ///
  /// @param maxKeys that are looked at
  /// @param anew wraps a key by the present one; empty if nobody can open it any more
  public static Optional<RewrapFileKeys> next(
      StateReader state,
      Namespace namespace,
      int maxKeys,
      Function<FileKey, Optional<byte[]>> anew) {
    int id = namespace.id();
    int version = namespace.keyVersion();
    if (done(state, namespace)
        || state.get(namespace.key()).filter(row -> row.keyVersion() == version).isEmpty()) {
      return Optional.empty();
    }
    long through = count(state, Counter.Kind.KEYS_REWRAPPED, id);
    List<FileKey> page = state.scan(FileKey.of(id).after(FileKey.key(id, through)), maxKeys);
    List<Anew> keys = new ArrayList<>();
    for (FileKey key : page) {
      if (key.wrapped().version() < version) {
        anew.apply(key).ifPresent(wrapped -> keys.add(new Anew(key.id(), wrapped)));
      }
    }
    long last = page.isEmpty() ? through : page.get(page.size() - 1).id();
    return Optional.of(new RewrapFileKeys(id, version, last, page.size() < maxKeys, keys));
  }

  private static long count(StateReader state, Counter.Kind kind, int namespace) {
    return state.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Optional<Namespace> present = state.get(Namespace.key(namespace));
    if (present.filter(row -> row.keyVersion() == version && !row.erased()).isEmpty()) {
      return Outcome.done(0L);
    }
    for (Anew anew : keys) {
      state
          .get(FileKey.key(namespace, anew.id()))
          .filter(row -> row.wrapped().version() < version)
          .ifPresent(row -> state.put(row.withWrapped(new WrappedKey(version, anew.wrapped()))));
    }
    if (last) {
      state.delete(Counter.key(Counter.Kind.KEYS_REWRAPPED, namespace));
      state.put(new Counter(Counter.Kind.KEYS_UNDER, namespace, version));
    } else {
      state.put(new Counter(Counter.Kind.KEYS_REWRAPPED, namespace, through));
    }
    return Outcome.done(1L);
  }

  /// Whether a version of a namespace's key is gone from group 0 that may wrap file keys in its
  /// data group, which can be if the two are of different moments.
  public static boolean lacksKey(StateReader root, StateReader data, Namespace namespace) {
    return !lackedKeys(root, data, namespace).isEmpty();
  }

  /// Those versions.
  public static List<Integer> lackedKeys(StateReader root, StateReader data, Namespace namespace) {
    return IntStream.range(FileKeys.oldestKeyVersion(data, namespace.id()), namespace.keyVersion())
        .filter(version -> root.get(RetiredKey.key(namespace.id(), version)).isEmpty())
        .boxed()
        .toList();
  }
}
