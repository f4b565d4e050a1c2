package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.BackupPins;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.proto.stored.BackupPinRow;
import io.skerry.proto.stored.BackupPinsRow;
import io.skerry.proto.stored.BackupRow;
import io.skerry.proto.stored.RetainedChunkRow;
import io.skerry.proto.types.ChunkId;

/// Converts backup rows to and from protobuf.
final class BackupRows {
  private BackupRows() {}

  static MessageLite message(Backup r) {
    return BackupRow.newBuilder()
        .setId(r.id())
        .setCreatedAtMillis(r.createdAtMillis())
        .setExpiresAtMillis(r.expiresAtMillis())
        .setCreatedBy(r.createdBy())
        .setPhase(r.phase().number())
        .setStore(r.store())
        .setLocation(r.location())
        .build();
  }

  static MessageLite message(BackupPins r) {
    BackupPinsRow.Builder row = BackupPinsRow.newBuilder();
    for (BackupPins.Pin pin : r.pins()) {
      row.addPins(
          BackupPinRow.newBuilder()
              .setBackup(pin.backup())
              .setStore(pin.store())
              .setRetainsChunks(pin.retainsChunks())
              .setHigh(pin.upTo().high())
              .setLow(pin.upTo().low()));
    }
    return row.build();
  }

  static MessageLite message(RetainedChunk r) {
    return RetainedChunkRow.newBuilder()
        .setNewestBackup(r.newestBackup())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .build();
  }

  static Backup backup(BackupRow r) {
    return new Backup(
        r.getId(),
        r.getCreatedAtMillis(),
        r.getExpiresAtMillis(),
        r.getCreatedBy(),
        Backup.Phase.ofNumber(r.getPhase()),
        r.getLocation(),
        r.getStore());
  }

  static BackupPins pins(BackupPinsRow r) {
    return new BackupPins(
        r.getPinsList().stream()
            .map(pin ->
                new BackupPins.Pin(
                    pin.getBackup(),
                    new ChunkId(pin.getHigh(), pin.getLow()),
                    pin.getStore(),
                    pin.getRetainsChunks()))
            .toList());
  }

  static RetainedChunk retainedChunk(RetainedChunkRow r) {
    return new RetainedChunk(r.getNewestBackup(), new ChunkId(r.getHigh(), r.getLow()));
  }
}
