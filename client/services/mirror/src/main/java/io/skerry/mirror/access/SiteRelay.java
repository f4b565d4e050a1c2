package io.skerry.mirror.access;

import io.skerry.client.admin.Partners;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.Link;
import io.skerry.mirror.link.LinkSide;
import io.skerry.sync.Side;
import java.util.EnumMap;
import java.util.Map;

/// Gives each side of a link the other's description of its cluster (ADR 0053). Thread-safe.
public final class SiteRelay {
  private final Link link;

  /// The digest of the statement that each side was last seen to have. Guarded by this.
  private final Map<Side, String> stored = new EnumMap<>(Side.class);

  public SiteRelay(Link link) {
    this.link = link;
  }

  /// Relays the descriptions that have changed. Otherwise it makes one read at each side.
  public synchronized void relay() throws SkerryException {
    for (Side side : Side.values()) {
      Partners.Description own = link.on(side).describeSite(stored.getOrDefault(side.other(), ""));
      stored.put(side, own.partnerDigest());
      if (!own.statement().isEmpty()) {
        LinkSide other = link.on(side.other());
        other.updatePartner(own.statement());
        stored.put(side.other(), other.describeSite(own.partnerDigest()).partnerDigest());
      }
    }
  }
}
