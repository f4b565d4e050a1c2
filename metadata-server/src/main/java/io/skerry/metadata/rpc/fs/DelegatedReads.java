package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.coordination.delegation.DelegationKey;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.ReadSet;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.Delegated;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.Siblings;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Performs reads and, if the client asks and no change conflicts, grants a delegation that lets it
/// cache the result (ADR 0032).
final class DelegatedReads {
  private final GroupCalls calls;

  DelegatedReads(GroupCalls calls) {
    this.calls = calls;
  }

  /// The caller and consistency options of a read.
  ///
  /// @param lease the delegation lease under which the result would be cached, or 0 for none
  /// @param staleness maximum age of the result; stale reads are never delegated
  record Asked(GroupReplica replica, String principal, long lease, Optional<Duration> staleness) {
    static Asked of(FileCalls.Ask ask, long lease, Optional<Duration> staleness) {
      return new Asked(ask.place().replica(), ask.caller().sessionOwner(), lease, staleness);
    }

    boolean keeps() {
      return lease != 0 && staleness.isEmpty();
    }
  }

  /// A query on a metadata group's rows at a Raft index.
  @FunctionalInterface
  interface Query<R> {
    R answer(StateReader rows, long index) throws RejectedException;
  }

  /// Attaches a granted delegation to a response.
  @FunctionalInterface
  interface Keeping<R> {
    R whole(R reply, Delegated granted);

    /// Returns the directory for which to try a dentry delegation if the full result cannot be
    /// delegated.
    default Optional<InodeId> directory(R reply) {
      return Optional.empty();
    }

    default R place(R reply, Delegated granted) {
      return reply;
    }
  }

  <R> R read(Asked asked, Query<R> query, Keeping<R> keeping) {
    if (!asked.keeps()) {
      return calls.read(
          asked.replica(), asked.staleness(), view -> query.answer(view, view.index()));
    }
    DelegationTable table = asked.replica().delegations();
    long before = table.nanos();
    return calls.read(
        asked.replica(),
        view -> {
          ReadSet seen = new ReadSet(view);
          R reply = query.answer(seen, view.index());
          Optional<Delegated> whole = granted(table, asked, seen.subjects(), before);
          if (whole.isPresent()) {
            return keeping.whole(reply, whole.get());
          }
          return keeping
              .directory(reply)
              .flatMap(it -> granted(table, asked, seen.subjectsOfPlace(it), before))
              .map(place -> keeping.place(reply, place))
              .orElse(reply);
        });
  }

  /// Lists a page whose entries can be cached individually: each depends only on the directory's
  /// path and its own inode (ADR 0123). If the whole page cannot be delegated, the entries that are
  /// not being modified still can.
  ListReply entries(Asked asked, ListDirectory listing, Query<ListReply> query) {
    DelegationTable table = asked.replica().delegations();
    long before = table.nanos();
    return calls.read(
        asked.replica(),
        view -> {
          ReadSet seen = new ReadSet(view);
          ListReply.Builder page = query.answer(seen, view.index()).toBuilder();
          Inode directory = listing.directory(view);
          var _ = seen.way(directory.key());
          Optional<Delegated> whole = granted(table, asked, seen.subjects(), before);
          if (whole.isPresent()) {
            return page.setDelegated(whole.get()).setDirectory(directory.id().value()).build();
          }
          Set<DelegationKey> entries = new HashSet<>();
          for (Entry entry : page.getEntriesList()) {
            entries.add(new DelegationKey(directory.namespace(), entry.getAttributes().getInode()));
          }
          List<DelegationKey> changing = table.changing(entries, before);
          if (changing.size() < entries.size()) {
            Set<DelegationKey> resting = seen.subjectsOfPlace(directory.id());
            changing.forEach(resting::remove);
            granted(table, asked, resting, before).ifPresent(page::setResting);
          }
          return page.build();
        });
  }

  /// Returns digests of the siblings of a missing name, if they can be delegated.
  Optional<Siblings> siblings(Asked asked, Lookup query) {
    DelegationTable table = asked.replica().delegations();
    long before = table.nanos();
    return calls.read(
        asked.replica(),
        view -> {
          ReadSet seen = new ReadSet(view);
          return query
              .siblings(seen)
              .flatMap(
                  found ->
                      granted(table, asked, seen.subjectsOfSiblings(found.directory()), before)
                          .map(granted -> message(found, granted)));
        });
  }

  private static Siblings message(Lookup.Siblings found, Delegated granted) {
    return Siblings.newBuilder()
        .setDirectory(found.directory().value())
        .addAllDigests(found.names().stream().map(Name::digest).sorted().toList())
        .setDelegated(granted)
        .build();
  }

  private static Optional<Delegated> granted(
      DelegationTable table, Asked asked, Set<DelegationKey> subjects, long before) {
    OptionalLong number = table.grant(asked.lease(), asked.principal(), subjects, before);
    if (number.isEmpty()) {
      return Optional.empty();
    }
    Delegated.Builder granted = Delegated.newBuilder().setNumber(number.getAsLong());
    subjects.stream().map(DelegationKey::mark).forEach(granted::addInodes);
    return Optional.of(granted.build());
  }
}
