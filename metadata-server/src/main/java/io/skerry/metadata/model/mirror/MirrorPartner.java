package io.skerry.metadata.model.mirror;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.PartnerSite;
import java.nio.charset.StandardCharsets;

/// The latest statement in which a link's other side described its cluster (ADR 0053). Each link
/// has its own, so that one partner cannot speak for another.
///
/// @param sealingKey the X25519 key for secrets that are sent to it, in X.509 form and base64
/// @param issuedMillis by the partner's clock
/// @param digest identifies the statement's payload
/// @param namespaces how many it has, with or without a link
/// @param pairedMillis when its first statement was issued, from which time it announced this site
public record MirrorPartner(
    int namespace,
    String linkId,
    PartnerSite site,
    String sealingKey,
    long issuedMillis,
    String digest,
    int namespaces,
    long pairedMillis)
    implements Row {
  public static RowKey<MirrorPartner> key(Mirror link) {
    return key(link.namespace(), link.id());
  }

  private static RowKey<MirrorPartner> key(int namespace, String linkId) {
    return new KeyBytes()
        .int32(namespace)
        .raw(linkId.getBytes(StandardCharsets.UTF_8))
        .key(Table.MIRROR_PARTNER);
  }

  @Override
  public RowKey<MirrorPartner> key() {
    return key(namespace, linkId);
  }
}
