package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.proto.stored.ExternalStoreRow;
import io.skerry.proto.stored.PackRow;
import io.skerry.proto.stored.StoredCopyRow;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;

/// Converts external stores, packs and the copies in them to and from protobuf.
final class StoreRows {
  private StoreRows() {}

  static MessageLite message(ExternalStore r) {
    return ExternalStoreRow.newBuilder()
        .setId(r.id())
        .setName(r.name())
        .setUrl(r.url())
        .setEndpoint(r.endpoint())
        .setRegion(r.region())
        .setSite(r.site())
        .setRemoved(r.removed())
        .build();
  }

  static MessageLite message(Pack r) {
    return PackRow.newBuilder()
        .setHigh(r.id().high())
        .setLow(r.id().low())
        .setStore(r.store())
        .setNamespace(r.namespace())
        .setState(r.state().number())
        .setBytes(r.content().bytes())
        .setMd5(r.content().md5())
        .setTag(r.content().tag())
        .setSinceMillis(r.sinceMillis())
        .setNewestBackup(r.newestBackup())
        .build();
  }

  static StoredCopyRow message(StoredCopy r) {
    return StoredCopyRow.newBuilder()
        .setStore(r.store())
        .setPackHigh(r.pack().high())
        .setPackLow(r.pack().low())
        .setOffset(r.range().offset())
        .setLength(r.range().length())
        .setDamaged(r.damaged())
        .build();
  }

  static ExternalStore store(ExternalStoreRow r) {
    return new ExternalStore(
        r.getId(),
        r.getName(),
        r.getUrl(),
        r.getEndpoint(),
        r.getRegion(),
        r.getSite(),
        r.getRemoved());
  }

  static Pack pack(PackRow r) {
    return new Pack(
        new ChunkId(r.getHigh(), r.getLow()),
        r.getStore(),
        r.getNamespace(),
        Pack.State.ofNumber(r.getState()),
        new Pack.Content(r.getBytes(), r.getMd5(), r.getTag()),
        r.getSinceMillis(),
        r.getNewestBackup());
  }

  static StoredCopy copy(StoredCopyRow r) {
    ChunkId pack = new ChunkId(r.getPackHigh(), r.getPackLow());
    return new StoredCopy(
        new PackRange(r.getStore(), pack, r.getOffset(), r.getLength()), r.getDamaged());
  }
}
