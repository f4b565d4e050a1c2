package io.skerry.client.internal.session;

import io.skerry.proto.rpc.UncommittedCopies;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/// The writers of a client that have chunks on storage nodes and have not committed them. Renewals
/// of sessions say where these lie, so that nodes which leave wait for them (ADR 0104). Holds them
/// only weakly: a file that nobody closes is forgotten with its writer.
public final class ActiveWriters {
  /// The service looks at no more.
  private static final int MAX_TOLD = 4_096;

  private final Map<String, Set<Writer>> byNamespace = new HashMap<>();

  /// One of them.
  public interface Writer {
    /// Called by any thread, which must not be kept waiting.
    List<UncommittedCopies> uncommitted();
  }

  ActiveWriters() {}

  /// It is asked from now on.
  public synchronized void add(String namespace, Writer writer) {
    of(namespace).add(writer);
  }

  /// It is asked no more.
  public synchronized void remove(String namespace, Writer writer) {
    of(namespace).remove(writer);
  }

  List<UncommittedCopies> uncommitted(String namespace) {
    List<Writer> all;
    synchronized (this) {
      all = List.copyOf(of(namespace));
    }
    return all.stream()
        .flatMap(writer -> writer.uncommitted().stream())
        .distinct()
        .limit(MAX_TOLD)
        .toList();
  }

  private Set<Writer> of(String namespace) {
    return byNamespace.computeIfAbsent(
        namespace, any -> Collections.newSetFromMap(new WeakHashMap<>()));
  }
}
