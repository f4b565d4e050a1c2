package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.Macs;
import io.skerry.proto.wire.Capability;

/// One version of the MAC keys that this node shares with the metadata service: one verifies
/// capabilities and the other signs receipts. [#toString] omits the key material.
public final class NodeKeys {
  private final int version;
  private final byte[] capabilityKey;
  private final byte[] receiptKey;

  public NodeKeys(int version, byte[] capabilityKey, byte[] receiptKey) {
    this.version = version;
    this.capabilityKey = capabilityKey.clone();
    this.receiptKey = receiptKey.clone();
  }

  boolean verify(Capability capability, byte[] mac) {
    return Macs.verify(capabilityKey, capability.canonicalBytes(), mac);
  }

  SignedReceipt sign(ChunkReceipt receipt) {
    return new SignedReceipt(receipt, version, Macs.sign(receiptKey, receipt.canonicalBytes()));
  }

  @Override
  public String toString() {
    return "keys of version " + version;
  }
}
