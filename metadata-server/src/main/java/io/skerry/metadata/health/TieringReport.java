package io.skerry.metadata.health;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Units;
import io.skerry.store.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Health messages about external stores and the data in them.
record TieringReport(
    RootGroupSnapshot snapshot, List<NamespaceData> namespaces, List<StoreHealth> stores) {

  /// @param reports the status of the stores on each server that is up
  static TieringReport of(
      RootGroupSnapshot snapshot,
      List<NamespaceData> namespaces,
      Map<Subject, List<StoreStatus>> reports,
      long nowMillis) {
    List<StoreHealth> stores = new ArrayList<>();
    for (ExternalStore store : snapshot.stores()) {
      int id = store.id();
      Map<Subject, StoreStatus> own = new HashMap<>();
      reports.forEach((server, all) ->
          all.stream().filter(it -> it.store() == id).forEach(it -> own.put(server, it)));
      List<NamespaceData> uploading =
          namespaces.stream().filter(it -> isCopiedTo(id, it.namespace(), snapshot)).toList();
      long oldestMillis =
          uploading.stream()
              .flatMapToLong(it -> it.oldestMillis(tier -> tier.canBeCopiedTo(id)).stream())
              .min()
              .orElse(nowMillis);
      stores.add(
          new StoreHealth(
              store,
              own,
              bytes(uploading, tier -> tier.canBeCopiedTo(id)),
              Duration.ofMillis(Math.max(0, nowMillis - oldestMillis)),
              bytes(namespaces, tier -> tier.stores().contains(id)),
              bytes(namespaces, new Tier(false, List.of(id))::equals)));
    }
    return new TieringReport(snapshot, namespaces, stores);
  }

  private static boolean isCopiedTo(int store, Namespace namespace, RootGroupSnapshot snapshot) {
    return namespace.tiering().filter(it -> it.store() == store).isPresent()
        || snapshot.backups().stream().anyMatch(it -> it.store() == store && !it.complete());
  }

  private static long bytes(List<NamespaceData> namespaces, Predicate<Tier> filter) {
    return namespaces.stream().mapToLong(it -> it.bytes(filter)).sum();
  }

  boolean blocksReads() {
    return stores.stream().anyMatch(StoreHealth::blocksReads);
  }

  List<HealthProblem> problems() {
    return Stream.concat(
            stores.stream().flatMap(it -> it.problems(snapshot).stream()),
            namespaces.stream().filter(it -> it.bytes(Tier::isLost) > 0).map(TieringReport::damage))
        .toList();
  }

  private static HealthProblem damage(NamespaceData data) {
    return new HealthProblem(
        ProblemCode.STORE_DATA_DAMAGED,
        Subject.namespace(data.namespace().name()),
        Units.formatRoundedSize(data.bytes(Tier::isLost))
            + " is missing or corrupt in its store, and has no other copy",
        "the objects are checked again, in case they are restored in the store",
        "list the affected files: skerry fsck --data");
  }

  List<HealthNotice> activities() {
    return Stream.concat(
            stores.stream().flatMap(it -> it.activity(snapshot).stream()),
            namespaces.stream().flatMap(it -> recall(it).stream()))
        .toList();
  }

  private static Optional<HealthNotice> recall(NamespaceData data) {
    Namespace namespace = data.namespace();
    long bytes = data.bytes(tier -> !tier.local() && !tier.isLost());
    if (bytes == 0 || namespace.tiering().flatMap(Namespace.Tiering::keepLocal).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        new HealthNotice(
            NoticeCode.STORE_RECALL,
            Subject.namespace(namespace.name()),
            "/%s has %s that is only in a store; it is being copied to the storage nodes"
                .formatted(namespace.name(), Units.formatRoundedSize(bytes))));
  }
}
