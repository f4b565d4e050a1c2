package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.BackupPins;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.metadata.model.Row;
import io.skerry.proto.stored.BackupHoldRow;
import io.skerry.proto.stored.BackupHoldsRow;
import io.skerry.proto.stored.BackupRow;
import io.skerry.proto.stored.HeldChunkRow;
import io.skerry.proto.types.ChunkId;

/// Converts backup rows to and from protobuf.
final class BackupRows {
  private BackupRows() {}

  static MessageLite message(Backup r) {
    return BackupRow.newBuilder()
        .setId(r.id())
        .setAtMillis(r.atMillis())
        .setExpiresAtMillis(r.expiresAtMillis())
        .setBy(r.by())
        .setComplete(r.complete())
        .build();
  }

  static MessageLite message(BackupPins r) {
    BackupHoldsRow.Builder row = BackupHoldsRow.newBuilder();
    for (BackupPins.Hold hold : r.holds()) {
      row.addHolds(
          BackupHoldRow.newBuilder()
              .setBackup(hold.backup())
              .setHigh(hold.upTo().high())
              .setLow(hold.upTo().low()));
    }
    return row.build();
  }

  static MessageLite message(RetainedChunk r) {
    return HeldChunkRow.newBuilder()
        .setNewestBackup(r.newestBackup())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .build();
  }

  static Row backup(BackupRow r) {
    return new Backup(
        r.getId(), r.getAtMillis(), r.getExpiresAtMillis(), r.getBy(), r.getComplete());
  }

  static Row holds(BackupHoldsRow r) {
    return new BackupPins(
        r.getHoldsList().stream()
            .map(
                hold ->
                    new BackupPins.Hold(
                        hold.getBackup(), new ChunkId(hold.getHigh(), hold.getLow())))
            .toList());
  }

  static Row held(HeldChunkRow r) {
    return new RetainedChunk(r.getNewestBackup(), new ChunkId(r.getHigh(), r.getLow()));
  }
}
