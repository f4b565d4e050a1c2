package io.skerry.client.internal.storage;

import io.skerry.client.internal.layout.ChunkMember;
import java.util.List;

/// How a chunk gets to some of its members: it is sent to the first one, which passes it on to the
/// others.
record Route(ChunkMember first, List<ChunkMember> onward) {
  Route {
    onward = List.copyOf(onward);
  }

  static Route to(ChunkMember member) {
    return new Route(member, List.of());
  }
}
