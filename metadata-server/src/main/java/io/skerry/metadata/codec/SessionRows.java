package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.Session;
import io.skerry.proto.stored.OutcomeRow;
import io.skerry.proto.stored.SessionRow;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;

/// Converts sessions and the outcomes of their requests to and from protobuf.
final class SessionRows {
  private SessionRows() {}

  static MessageLite message(Session r) {
    return SessionRow.newBuilder()
        .setId(r.id())
        .setPrincipal(r.principal())
        .setAcknowledgedBelow(r.acknowledgedBelow())
        .setOpenedAtMillis(r.openedAtMillis())
        .setDelegations(r.delegations())
        .setLocks(r.locks())
        .addAllBlockedPgs(r.blockedGroups())
        .setFencedThrough(r.fencedThrough())
        .setClient(r.client())
        .build();
  }

  static Session session(SessionRow r) {
    return new Session(
        r.getId(),
        r.getPrincipal(),
        r.getAcknowledgedBelow(),
        r.getOpenedAtMillis(),
        r.getDelegations(),
        r.getLocks(),
        r.getBlockedPgsList(),
        r.getFencedThrough(),
        r.getClient());
  }

  static MessageLite message(OutcomeRecord r) {
    OutcomeRow.Builder row =
        OutcomeRow.newBuilder()
            .setSession(r.session())
            .setNumber(r.number())
            .setError(r.error())
            .setMessage(r.message())
            .addAllStepErrors(r.stepErrors())
            .addAllIds(r.ids());
    for (ChunkId chunk : r.chunks()) {
      row.addChunks(chunk.high()).addChunks(chunk.low());
    }
    return row.build();
  }

  static OutcomeRecord outcome(OutcomeRow r) {
    if (r.getChunksCount() % 2 != 0) {
      throw new IllegalArgumentException(
          r.getChunksCount() + " is an odd number of chunk ID halves");
    }
    List<ChunkId> chunks = new ArrayList<>(r.getChunksCount() / 2);
    for (int i = 0; i < r.getChunksCount(); i += 2) {
      chunks.add(new ChunkId(r.getChunks(i), r.getChunks(i + 1)));
    }
    return new OutcomeRecord(
        r.getSession(),
        r.getNumber(),
        r.getError(),
        r.getMessage(),
        r.getIdsList(),
        chunks,
        r.getStepErrorsList());
  }
}
