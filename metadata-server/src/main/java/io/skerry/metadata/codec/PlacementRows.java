package io.skerry.metadata.codec;

import com.google.protobuf.MessageLite;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.proto.stored.AllocationRow;
import io.skerry.proto.stored.GarbageRow;
import io.skerry.proto.stored.InconsistencyRow;
import io.skerry.proto.stored.MissingReplicaRow;
import io.skerry.proto.stored.PlacementGroupRow;
import io.skerry.proto.stored.SweepRow;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Converts placement groups, and the rows that track their chunks, to and from protobuf.
final class PlacementRows {
  private PlacementRows() {}

  static MessageLite message(PlacementGroup r) {
    PlacementGroupRow.Builder row =
        PlacementGroupRow.newBuilder().setId(r.id()).setEpoch(r.epoch()).setReplicas(r.replicas());
    row.setStripe(r.stripe()).setClosed(r.closed()).addAllSites(r.sites().replicaSites());
    r.stripeConstraint()
        .ifPresent(constraint ->
            row.addAllStripeSites(constraint.sites().replicaSites())
                .setStripeDataShards(constraint.scheme().data())
                .setStripeParityShards(constraint.scheme().parity()));
    for (PlacementGroup.Member member : r.members()) {
      row.addNodes(member.node()).addStates(member.state().number()).addStateEpochs(member.since());
    }
    return row.build();
  }

  static PlacementGroup placementGroup(PlacementGroupRow r) {
    if (r.getStatesCount() != r.getNodesCount() || r.getStateEpochsCount() != r.getNodesCount()) {
      throw new IllegalArgumentException(
          "placement group " + r.getId() + " has member lists of different lengths");
    }
    List<PlacementGroup.Member> members = new ArrayList<>(r.getNodesCount());
    for (int i = 0; i < r.getNodesCount(); i++) {
      members.add(
          new PlacementGroup.Member(
              r.getNodes(i), PlacementGroup.State.ofNumber(r.getStates(i)), r.getStateEpochs(i)));
    }
    return new PlacementGroup(
        r.getId(),
        r.getEpoch(),
        r.getReplicas(),
        members,
        r.getStripe(),
        new SiteReplicas(r.getSitesList()),
        r.getStripeSitesCount() == 0
            ? Optional.empty()
            : SiteErasureCoding.of(
                new ErasureScheme(r.getStripeDataShards(), r.getStripeParityShards()),
                new SiteReplicas(r.getStripeSitesList())),
        r.getClosed());
  }

  static MessageLite message(Allocation r) {
    return AllocationRow.newBuilder()
        .setSession(r.session())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setPg(r.pg())
        .setEpoch(r.epoch())
        .setNamespace(r.namespace())
        .setWriteQuorum(r.writeQuorum())
        .setWriteSites(r.writeSites())
        .setReservedBytes(r.reservation().bytes())
        .setReservedGrowth(r.reservation().growth())
        .addAllReservedScopes(r.reservation().scopes())
        .build();
  }

  static Allocation allocation(AllocationRow r) {
    return new Allocation(
        r.getSession(),
        new ChunkId(r.getHigh(), r.getLow()),
        r.getNamespace(),
        r.getPg(),
        r.getEpoch(),
        r.getWriteQuorum(),
        r.getWriteSites(),
        new Allocation.Reservation(
            r.getReservedBytes(), r.getReservedGrowth(), r.getReservedScopesList()));
  }

  static MessageLite message(MissingReplica r) {
    return MissingReplicaRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setReplace(r.replace())
        .addAllRejectedSources(r.rejectedSources())
        .setGeneration(r.generation())
        .build();
  }

  static MissingReplica missingReplica(MissingReplicaRow r) {
    ChunkId chunk = new ChunkId(r.getHigh(), r.getLow());
    return new MissingReplica(
        r.getNode(),
        r.getPg(),
        chunk,
        r.getReplace(),
        r.getGeneration(),
        r.getRejectedSourcesList());
  }

  static MessageLite message(Inconsistency r) {
    return InconsistencyRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setSinceMillis(r.sinceMillis())
        .setDiffers(r.differs())
        .setRetained(r.quarantined())
        .setFullScans(r.searches())
        .build();
  }

  static Inconsistency inconsistency(InconsistencyRow r) {
    return new Inconsistency(
        r.getPg(),
        r.getNode(),
        r.getSinceMillis(),
        r.getDiffers(),
        r.getRetained(),
        r.getFullScans());
  }

  static MessageLite message(Garbage r) {
    return GarbageRow.newBuilder()
        .setHigh(r.chunk().high())
        .setLow(r.chunk().low())
        .setPg(r.pg())
        .setNotBeforeMillis(r.notBeforeMillis())
        .addAllNodes(r.nodes())
        .build();
  }

  static Garbage garbage(GarbageRow r) {
    return new Garbage(
        new ChunkId(r.getHigh(), r.getLow()), r.getPg(), r.getNotBeforeMillis(), r.getNodesList());
  }

  static MessageLite message(Sweep r) {
    return SweepRow.newBuilder()
        .setPg(r.pg())
        .setNode(r.node())
        .setStateEpoch(r.since())
        .setCursorHigh(r.cursor().high())
        .setCursorLow(r.cursor().low())
        .setScanned(r.scanned())
        .setNeedsRescan(r.needsRetry())
        .setDone(r.done())
        .build();
  }

  static Sweep sweep(SweepRow r) {
    return new Sweep(
        r.getPg(),
        r.getNode(),
        r.getStateEpoch(),
        new ChunkId(r.getCursorHigh(), r.getCursorLow()),
        r.getScanned(),
        r.getNeedsRescan(),
        r.getDone());
  }
}
