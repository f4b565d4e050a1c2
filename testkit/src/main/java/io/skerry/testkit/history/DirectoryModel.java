package io.skerry.testkit.history;

import io.skerry.proto.types.ErrorCode;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Models one directory as a map from names to inode IDs. If a create has an unknown outcome, its
/// inode ID remains unknown until another operation observes it.
public final class DirectoryModel
    implements SequentialModel<SortedMap<String, Long>, NameOperation, NameResult> {
  private static final long UNKNOWN_INODE = 0;

  @Override
  public SortedMap<String, Long> initial() {
    return Collections.emptySortedMap();
  }

  @Override
  public Optional<SortedMap<String, Long>> step(
      SortedMap<String, Long> state, NameOperation operation, Optional<NameResult> result) {
    return switch (operation) {
      case NameOperation.Create(String name) -> create(state, name, result);
      case NameOperation.Remove(String name) -> remove(state, name, result);
      case NameOperation.Move(String source, String target) -> move(state, source, target, result);
      case NameOperation.Lookup(String name) ->
          result.isEmpty() ? Optional.of(state) : lookup(state, name, result.get());
      case NameOperation.Enumerate() ->
          result.isEmpty() ? Optional.of(state) : list(state, result.get());
    };
  }

  private static Optional<SortedMap<String, Long>> create(
      SortedMap<String, Long> state, String name, Optional<NameResult> result) {
    if (state.containsKey(name)) {
      return expectError(state, ErrorCode.ALREADY_EXISTS, result);
    }
    if (result.isEmpty()) {
      return Optional.of(with(state, name, UNKNOWN_INODE));
    }
    return result.get() instanceof NameResult.Found(long inode) && !state.containsValue(inode)
        ? Optional.of(with(state, name, inode))
        : Optional.empty();
  }

  private static Optional<SortedMap<String, Long>> remove(
      SortedMap<String, Long> state, String name, Optional<NameResult> result) {
    return state.containsKey(name)
        ? expectSuccess(without(state, name), result)
        : expectError(state, ErrorCode.NOT_FOUND, result);
  }

  private static Optional<SortedMap<String, Long>> move(
      SortedMap<String, Long> state, String source, String target, Optional<NameResult> result) {
    Optional<Long> inode = Optional.ofNullable(state.get(source));
    if (inode.isEmpty()) {
      return expectError(state, ErrorCode.NOT_FOUND, result);
    }
    return state.containsKey(target)
        ? expectError(state, ErrorCode.ALREADY_EXISTS, result)
        : expectSuccess(with(without(state, source), target, inode.get()), result);
  }

  private static Optional<SortedMap<String, Long>> lookup(
      SortedMap<String, Long> state, String name, NameResult result) {
    return switch (result) {
      case NameResult.Found(long inode) -> observe(state, name, inode);
      case NameResult.Refused(ErrorCode code) ->
          code == ErrorCode.NOT_FOUND && !state.containsKey(name)
              ? Optional.of(state)
              : Optional.empty();
      case NameResult.Done done -> Optional.empty();
      case NameResult.Listed listed -> Optional.empty();
    };
  }

  private static Optional<SortedMap<String, Long>> list(
      SortedMap<String, Long> state, NameResult result) {
    if (!(result instanceof NameResult.Listed(SortedMap<String, Long> inodes))
        || !inodes.keySet().equals(state.keySet())) {
      return Optional.empty();
    }
    Optional<SortedMap<String, Long>> next = Optional.of(state);
    for (Map.Entry<String, Long> entry : inodes.entrySet()) {
      next = next.flatMap(s -> observe(s, entry.getKey(), entry.getValue()));
    }
    return next;
  }

  private static Optional<SortedMap<String, Long>> observe(
      SortedMap<String, Long> state, String name, long inode) {
    long known = state.getOrDefault(name, -1L);
    if (known == inode) {
      return Optional.of(state);
    }
    return known == UNKNOWN_INODE && !state.containsValue(inode)
        ? Optional.of(with(state, name, inode))
        : Optional.empty();
  }

  private static Optional<SortedMap<String, Long>> expectSuccess(
      SortedMap<String, Long> after, Optional<NameResult> result) {
    return result.isEmpty() || result.get() instanceof NameResult.Done
        ? Optional.of(after)
        : Optional.empty();
  }

  private static Optional<SortedMap<String, Long>> expectError(
      SortedMap<String, Long> state, ErrorCode code, Optional<NameResult> result) {
    return result.isEmpty() || result.get().equals(new NameResult.Refused(code))
        ? Optional.of(state)
        : Optional.empty();
  }

  private static SortedMap<String, Long> with(
      SortedMap<String, Long> state, String name, long inode) {
    SortedMap<String, Long> next = new TreeMap<>(state);
    next.put(name, inode);
    return Collections.unmodifiableSortedMap(next);
  }

  private static SortedMap<String, Long> without(SortedMap<String, Long> state, String name) {
    SortedMap<String, Long> next = new TreeMap<>(state);
    next.remove(name);
    return Collections.unmodifiableSortedMap(next);
  }
}
