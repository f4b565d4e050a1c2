package io.skerry.client.admin;

import static io.skerry.proto.annotation.JsonFormat.PLAIN;
import static io.skerry.proto.annotation.Route.CLUSTER;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.AccountId;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Carries accounts, credentials and policy over a mirror link (ADR 0053). For administrators and
/// the link's identity. Thread-safe. Methods fail as described in [Mirrors].
public interface MirroredAccess {
  /// An access document, signed by its source and encrypted for the partner.
  ///
  /// @param sequence increases with each change
  /// @param content opaque; empty if the caller knew the sequence number
  record Document(long sequence, String content) {}

  /// What to export.
  ///
  /// @param knownSequence that of a document which need not be sent again, or 0
  /// @param snapshot the name of the partner's recovery point; empty if it has none
  /// @param renumber whether an unchanged document gets a new sequence number
  record Selection(long knownSequence, String snapshot, boolean renumber) {}

  /// The result of an import.
  ///
  /// @param complete false if the import should be repeated after the next round
  /// @param notices what differs from the source, such as accounts with other names or IDs
  /// @param omissions the shares and credentials that were left out
  record Imported(boolean complete, List<String> notices, List<String> omissions) {
    public Imported {
      omissions = List.copyOf(omissions);
      notices = List.copyOf(notices);
    }
  }

  /// Returns the document of this side.
  ///
  /// @throws SkerryException VERSION_CONFLICT if the side is neither a source nor failing back
  @Routed(CLUSTER)
  Document export(String namespace, String id, Selection selection) throws SkerryException;

  /// Applies the partner's document. Idempotent. During a failback, the primary merges the former
  /// primary's roles, shares and settings with its own.
  ///
  /// @param merge the names under which a local account and the partner's are the same, or `all`; a
  ///   mirror identity may give any only while it is pairing
  /// @throws SkerryException VERSION_CONFLICT if the document is outdated, or does not suit this
  ///   side's role
  @Routed(CLUSTER)
  Imported apply(String namespace, String id, Document document, Set<String> merge)
      throws SkerryException;

  /// How much of the partner's withdrawal log a side has. Only servers interpret it.
  record Received(@JsonAs(PLAIN) long timeline, long sequence) {}

  /// Returns the next page of this side's withdrawal log, signed and encrypted for the partner.
  ///
  /// @return no bytes if the partner has all entries
  @Routed(CLUSTER)
  byte[] exportWithdrawals(String namespace, String id, Received received) throws SkerryException;

  /// Applies a page of the partner's withdrawal log, unless it has no bytes. Idempotent.
  ///
  /// @return empty if this side takes no withdrawals from the link
  /// @throws SkerryException VERSION_CONFLICT if the page is encrypted for a replaced key
  @Routed(CLUSTER)
  Optional<Received> importWithdrawals(String namespace, String id, byte[] page)
      throws SkerryException;

  /// Lists the uids and gids that are taken in this cluster, for `AccountIdMap`.
  @Routed(CLUSTER)
  List<AccountId> accountIds(String namespace, String id) throws SkerryException;

  /// Makes this cluster the home of the accounts that came from a lost site. They and their
  /// credentials then work in all namespaces, and this cluster's users get the roles that
  /// `everybody` had at that site. For administrators only. Cannot be undone; may be repeated.
  ///
  /// @return the names of the users
  /// @throws SkerryException NOT_FOUND if no account came from that site; NOT_PERMITTED while it is
  ///   a partner, one of its namespaces is a replica here, or its identity provider is not set up
  @Routed(CLUSTER)
  List<String> adoptAccounts(String site) throws SkerryException;
}
