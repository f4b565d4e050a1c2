package io.skerry.metadata.group;

import io.skerry.metadata.raft.GroupReplica;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Holds one value per local metadata group, created when the group's replica is opened.
public final class PerGroup<T> {
  private final Map<Integer, T> values = new ConcurrentHashMap<>();

  public PerGroup(LocalGroups groups, Function<GroupReplica, T> factory) {
    groups.addInitializer(replica -> values.put(replica.group(), factory.apply(replica)));
  }

  public T of(GroupReplica replica) {
    return Objects.requireNonNull(values.get(replica.group()));
  }
}
