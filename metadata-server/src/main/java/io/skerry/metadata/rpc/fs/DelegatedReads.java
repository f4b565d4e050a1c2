package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.coordination.delegation.DelegationKey;
import io.skerry.metadata.coordination.delegation.DelegationTable;
import io.skerry.metadata.coordination.delegation.ReadSet;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.query.ListDirectory;
import io.skerry.metadata.query.Lookup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.rpc.DelegationInfo;
import io.skerry.proto.rpc.Entry;
import io.skerry.proto.rpc.ListReply;
import io.skerry.proto.rpc.SiblingDigests;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// Performs reads and, if the client asks and no change conflicts, grants a delegation that lets it
/// cache the result (ADR 0012).
final class DelegatedReads {
  private final GroupCalls calls;

  DelegatedReads(GroupCalls calls) {
    this.calls = calls;
  }

  /// The caller and consistency options of a read.
  ///
  /// @param lease the delegation lease under which the result would be cached, or 0 for none
  /// @param staleness maximum age of the result; stale reads are never delegated
  record ReadContext(
      GroupReplica replica, String principal, long lease, Optional<Duration> staleness) {
    static ReadContext of(
        FileCalls.ResolvedFile resolved, long lease, Optional<Duration> staleness) {
      return new ReadContext(
          resolved.location().replica(), resolved.caller().sessionOwner(), lease, staleness);
    }

    boolean wantsDelegation() {
      return lease != 0 && staleness.isEmpty();
    }
  }

  /// A query on a metadata group's rows at a Raft index.
  @FunctionalInterface
  interface Query<R> {
    R execute(StateReader rows, long index) throws RejectedException;
  }

  /// Attaches a granted delegation to a response.
  @FunctionalInterface
  interface DelegationAttacher<R> {
    R withDelegation(R reply, DelegationInfo granted);

    /// Returns the directory for which to try a dentry delegation if the full result cannot be
    /// delegated.
    default Optional<InodeId> directory(R reply) {
      return Optional.empty();
    }

    default R withDentryDelegation(R reply, DelegationInfo granted) {
      return reply;
    }
  }

  <R> R read(ReadContext context, Query<R> query, DelegationAttacher<R> attacher) {
    if (!context.wantsDelegation()) {
      return calls.read(
          context.replica(), context.staleness(), view -> query.execute(view, view.index()));
    }
    DelegationTable table = context.replica().delegations();
    long startNanos = table.nanos();
    return calls.read(
        context.replica(),
        view -> {
          ReadSet readSet = new ReadSet(view);
          R reply = query.execute(readSet, view.index());
          if (!readSet.isDelegable()) {
            return reply;
          }
          Optional<DelegationInfo> fullDelegation =
              tryGrant(table, context, readSet.dependencies(), startNanos);
          if (fullDelegation.isPresent()) {
            return attacher.withDelegation(reply, fullDelegation.get());
          }
          return attacher
              .directory(reply)
              .flatMap(it -> tryGrant(table, context, readSet.dentryDependencies(it), startNanos))
              .map(delegation -> attacher.withDentryDelegation(reply, delegation))
              .orElse(reply);
        });
  }

  /// Lists a page whose entries can be cached individually: each depends only on the directory's
  /// path and its own inode (ADR 0030). If the whole page cannot be delegated, the entries that are
  /// not being modified still can.
  ListReply listEntries(ReadContext context, ListDirectory listing, Query<ListReply> query) {
    return calls.read(context.replica(), entriesQuery(context, listing, query));
  }

  /// Like [#listEntries], but returns empty instead of recalling a write delegation.
  Optional<ListReply> tryListEntries(
      ReadContext context, ListDirectory listing, Query<ListReply> query) {
    return calls.tryRead(context.replica(), entriesQuery(context, listing, query));
  }

  private static GroupCalls.Query<ListReply> entriesQuery(
      ReadContext context, ListDirectory listing, Query<ListReply> query) {
    DelegationTable table = context.replica().delegations();
    long startNanos = table.nanos();
    return view -> {
      ReadSet readSet = new ReadSet(view);
      ListReply.Builder page = query.execute(readSet, view.index()).toBuilder();
      if (!readSet.isDelegable()) {
        return page.build();
      }
      Inode directory = listing.directory(view);
      var _ = readSet.getForTraversal(directory.key());
      Optional<DelegationInfo> fullDelegation =
          tryGrant(table, context, readSet.dependencies(), startNanos);
      if (fullDelegation.isPresent()) {
        return page.setDelegation(fullDelegation.get())
            .setListingKey(directory.id().value())
            .build();
      }
      Set<DelegationKey> entries = new HashSet<>();
      for (Entry entry : page.getEntriesList()) {
        entries.add(new DelegationKey(directory.namespace(), entry.getAttributes().getInode()));
      }
      List<DelegationKey> changing = table.changingKeys(entries, startNanos);
      if (changing.size() < entries.size()) {
        Set<DelegationKey> stable = readSet.dentryDependencies(directory.id());
        changing.forEach(stable::remove);
        tryGrant(table, context, stable, startNanos).ifPresent(page::setEntryDelegation);
      }
      return page.build();
    };
  }

  /// Returns digests of the siblings of a missing name, if they can be delegated without a recall.
  Optional<SiblingDigests> siblings(ReadContext context, Lookup query) {
    DelegationTable table = context.replica().delegations();
    long startNanos = table.nanos();
    return calls
        .tryRead(
            context.replica(),
            view -> {
              ReadSet readSet = new ReadSet(view);
              return query
                  .siblings(readSet)
                  .filter(_ -> readSet.isDelegable())
                  .flatMap(found ->
                      tryGrant(
                              table,
                              context,
                              readSet.siblingDependencies(found.directory()),
                              startNanos)
                          .map(granted -> toProto(found, granted)));
            })
        .flatMap(found -> found);
  }

  private static SiblingDigests toProto(Lookup.Siblings found, DelegationInfo granted) {
    return SiblingDigests.newBuilder()
        .setDirectory(found.directory().value())
        .addAllDigests(found.names().stream().map(Name::digest).sorted().toList())
        .setDelegation(granted)
        .build();
  }

  private static Optional<DelegationInfo> tryGrant(
      DelegationTable table, ReadContext context, Set<DelegationKey> keys, long startNanos) {
    OptionalLong number = table.grant(context.lease(), context.principal(), keys, startNanos);
    if (number.isEmpty()) {
      return Optional.empty();
    }
    DelegationInfo.Builder granted = DelegationInfo.newBuilder().setSequence(number.getAsLong());
    keys.stream().map(DelegationKey::invalidationKey).forEach(granted::addInvalidationKeys);
    return Optional.of(granted.build());
  }
}
