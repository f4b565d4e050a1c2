package io.skerry.mirror.link;

import io.skerry.client.admin.MirrorLink;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.sync.Side;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The two sides of a link, as last read from their clusters.
public record LinkRows(MirrorLink local, MirrorLink remote) {
  public MirrorLink on(Side side) {
    return side == Side.LOCAL ? local : remote;
  }

  /// Returns the first side that matches.
  public Optional<Side> find(Predicate<MirrorLink> test) {
    return Stream.of(Side.values()).filter(side -> test.test(on(side))).findFirst();
  }

  public Optional<Side> find(Role role) {
    return find(row -> row.role() == role);
  }

  /// Returns the newer settings. A pause wins a tie.
  public Settings settings() {
    long order = local.settings().version() - remote.settings().version();
    return (order > 0 || (order == 0 && local.settings().paused()) ? local : remote).settings();
  }

  /// Returns the name of a side's cluster.
  public String site(Side side) {
    return on(side.other()).peer().siteName();
  }

  /// Describes a side for users of either cluster.
  String name(Side side) {
    return peerOf(on(side.other()));
  }

  public static String peerOf(MirrorLink row) {
    MirrorConfig.Peer peer = row.peer();
    return "/" + peer.namespace() + " at " + peer.siteName();
  }
}
