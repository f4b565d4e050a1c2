package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Acl;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;

/// Deduplicates ACLs and maintains their reference counts.
public final class Acls {
  private final Overlay state;
  private final int namespace;

  public Acls(Overlay state, int namespace) {
    this.state = state;
    this.namespace = namespace;
  }

  /// Returns an ACL's entries; empty for ID 0.
  public static List<Acl.Entry> entries(StateReader state, int namespace, long id) {
    return id == 0
        ? List.of()
        : state
            .get(Acl.key(namespace, id))
            .orElseThrow(() -> new IllegalStateException("missing ACL " + id))
            .entries();
  }

  /// Finds or creates an ACL with these entries, adds a reference and returns its ID. Returns 0 for
  /// no entries.
  public long acquire(List<Acl.Entry> entries) {
    if (entries.isEmpty()) {
      return 0;
    }
    long id = hashOf(entries);
    while (true) {
      Optional<Acl> existing = state.get(Acl.key(namespace, id));
      if (existing.isEmpty()) {
        state.put(new Acl(namespace, id, 1, entries));
        return id;
      }
      if (existing.get().entries().equals(entries)) {
        state.put(existing.get().withRefCount(existing.get().refCount() + 1));
        return id;
      }
      id = id == Long.MAX_VALUE ? 1 : id + 1;
    }
  }

  /// Adds a reference to an existing ACL. Does nothing for ID 0.
  public void retain(long id) {
    if (id != 0) {
      Acl acl = state.get(Acl.key(namespace, id)).orElseThrow();
      state.put(acl.withRefCount(acl.refCount() + 1));
    }
  }

  /// Drops a reference. The ACL is deleted if it has none at the end of the command.
  public void release(long id) {
    if (id == 0) {
      return;
    }
    Acl acl = state.get(Acl.key(namespace, id)).orElseThrow();
    state.put(acl.withRefCount(acl.refCount() - 1));
    if (acl.refCount() == 1) {
      state.defer(
          acl.key(),
          end ->
              end.get(acl.key())
                  .filter(it -> it.refCount() == 0)
                  .ifPresent(it -> end.delete(it.key())));
    }
  }

  /// Returns the first ID to probe. Collisions use linear probing, which can store an ACL twice;
  /// that is harmless.
  private static long hashOf(List<Acl.Entry> entries) {
    long hash = 0xcbf29ce484222325L;
    for (Acl.Entry entry : entries) {
      hash = (hash ^ entry.tag().number()) * 0x100000001b3L;
      hash = (hash ^ entry.id()) * 0x100000001b3L;
      hash = (hash ^ entry.permissions()) * 0x100000001b3L;
    }
    return Math.max(1, (hash ^ (hash >>> 32)) & Long.MAX_VALUE);
  }
}
