package io.skerry.client.internal.session;

import io.skerry.proto.rpc.UncommittedReplicaSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/// Tracks writers with uploaded but uncommitted chunks. Session renewals report these replicas, so
/// that a node does not leave a placement group before they are committed (ADR 0017). Writers are
/// referenced weakly, so a leaked one is eventually dropped. Thread-safe.
public final class ActiveWriters {
  /// The server ignores entries beyond this limit.
  private static final int MAX_REPORTED = 4_096;

  private final Map<String, Set<Writer>> byNamespace = new HashMap<>();

  /// A source of uncommitted replica locations.
  public interface Writer {
    /// May be called from any thread and must not block.
    List<UncommittedReplicaSet> uncommitted();
  }

  ActiveWriters() {}

  public synchronized void add(String namespace, Writer writer) {
    writersIn(namespace).add(writer);
  }

  public synchronized void remove(String namespace, Writer writer) {
    writersIn(namespace).remove(writer);
  }

  List<UncommittedReplicaSet> uncommitted(String namespace) {
    List<Writer> all;
    synchronized (this) {
      all = List.copyOf(writersIn(namespace));
    }
    return all.stream()
        .flatMap(writer -> writer.uncommitted().stream())
        .distinct()
        .limit(MAX_REPORTED)
        .toList();
  }

  private Set<Writer> writersIn(String namespace) {
    return byNamespace.computeIfAbsent(
        namespace, any -> Collections.newSetFromMap(new WeakHashMap<>()));
  }
}
