package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.identity.ImportCredentials.Step;
import io.skerry.metadata.model.account.Activity;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.ImportedProviderAccount;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares the credentials that a mirror partner sent for a namespace with this cluster's (ADR
/// 0053). A credential that was created here is never imported, so a partner cannot undo its
/// revocation. Plans nothing if the sides agree. For a single use.
public final class CredentialImportPlanner {
  /// @param partner the ID of the other cluster
  /// @param twoWay whether other partners may send credentials for the namespace too
  public record Link(Namespace namespace, String partner, boolean twoWay) {}

  /// What the partner sent for one user, in the terms of this cluster.
  ///
  /// @param revokedAtMillis the user's last revocation, by the clock of the cluster that made it
  /// @param local whether the user was created in this cluster, or merged with one that was
  /// @param withheld the IDs of valid credentials that were not sent, or whose directory is unknown
  ///   here
  /// @param lastUses of devices
  public record Holder(
      User user,
      long revokedAtMillis,
      boolean local,
      List<Credential> credentials,
      Set<String> withheld,
      Set<String> revoked,
      List<Activity> lastUses,
      Optional<ProviderClaim> provider) {}

  /// @param revokedAtMillis the last revocation of the user that the partner knows of
  /// @param validUntilMillis see [ImportedProviderAccount]
  public record ProviderClaim(
      ProviderAccount.Person person,
      ProviderAccount.Standing standing,
      long revokedAtMillis,
      long validUntilMillis) {}

  private final StateReader state;
  private final Link link;
  private final long nowMillis;
  private final List<Credential> all;
  private final Map<String, Credential> byId = new TreeMap<>();
  private final Set<String> revokedIds = new TreeSet<>();
  private final Set<String> settled = new TreeSet<>();
  private final List<Step> steps = new ArrayList<>();

  public CredentialImportPlanner(StateReader state, Link link, long nowMillis) {
    this.state = state;
    this.link = link;
    this.nowMillis = nowMillis;
    this.all = state.scanAll(Credential.all());
    all.forEach(row -> byId.put(row.id(), row));
    state.scanAll(RevokedCredential.all()).forEach(row -> revokedIds.add(row.id()));
  }

  /// Returns the steps, revocations first.
  public List<Step> plan(List<Holder> holders) {
    holders.forEach(this::revoke);
    Map<String, Holder> byName = new TreeMap<>();
    for (Holder holder : holders) {
      byName.put(holder.user().name(), holder);
      // The partner cannot suspend a local user, only the credentials that it sent.
      if (!holder.local()
          || holder.provider().filter(CredentialImportPlanner::isSuspended).isEmpty()) {
        accept(holder);
      }
      if (!holder.local()) {
        recordStanding(holder);
      }
    }
    for (Credential row : all) {
      if (row.origin().isImported()
          && isSource(row.origin().sources())
          && !settled.contains(row.id())) {
        Holder holder = byName.get(row.name());
        boolean ended = holder != null && !holder.withheld().contains(row.id());
        steps.add(new ImportCredentials.Withdraw(row.key(), ended));
      }
    }
    return List.copyOf(steps);
  }

  private static boolean isSuspended(ProviderClaim claim) {
    return claim.standing() != ProviderAccount.Standing.ADMITTED;
  }

  /// The primary of a one-way link is authoritative for the namespace; a peer only for what it
  /// sent.
  private boolean isSource(Map<Integer, String> sources) {
    String source = sources.get(link.namespace().id());
    return source != null && (!link.twoWay() || source.equals(link.partner()));
  }

  private boolean isAnotherPeers(Map<Integer, String> sources) {
    return sources.containsKey(link.namespace().id()) && !isSource(sources);
  }

  /// A partner can revoke only what the link could have carried, and nothing of an administrator.
  private void revoke(Holder holder) {
    for (String id : holder.revoked()) {
      Credential row = byId.get(id);
      if (row != null
          && row.role() == Role.USER
          && (holder.user().uid() != 0 || row.origin().limited())
          && row.name().equals(holder.user().name())
          && row.terms().scope().covers(link.namespace().name())
          && row.origin().covers(link.namespace().id())) {
        steps.add(new ImportCredentials.Revoke(row.key()));
        settled.add(id);
      }
    }
  }

  private void accept(Holder holder) {
    User user = holder.user();

    for (Credential offered : holder.credentials()) {
      Optional<Credential> known = Optional.ofNullable(byId.get(offered.id()));
      if (!offered.isValidAt(nowMillis)
          || offered.createdAtMillis() <= holder.revokedAtMillis()
          || (known.isEmpty() && CredentialRules.wasRevoked(state, offered))
          || revokedIds.contains(offered.id())
          || known.filter(it -> !it.key().equals(offered.key())).isPresent()
          || !settled.add(offered.id())
          || known.filter(it -> isAnotherPeers(it.origin().sources())).isPresent()) {
        continue;
      }
      if (ImportCredentials.merged(known, offered, link.namespace().id(), link.partner())
          .isPresent()) {
        steps.add(new ImportCredentials.Accept(user, offered));
      }
      holder.lastUses().stream()
          .filter(use -> use.credentialId().equals(offered.id()))
          .filter(
              use -> state.get(use.key()).filter(it -> it.atMillis() >= use.atMillis()).isEmpty())
          .forEach(use -> steps.add(new ImportCredentials.Used(use)));
    }
  }

  private void recordStanding(Holder holder) {
    User user = holder.user();
    Optional<ImportedProviderAccount> known = state.get(ImportedProviderAccount.key(user.name()));
    boolean blockedHere =
        known.filter(it -> it.standing() == ProviderAccount.Standing.BLOCKED).isPresent()
            && holder
                .provider()
                .filter(it -> it.revokedAtMillis() < holder.revokedAtMillis())
                .isPresent();
    if (blockedHere || known.filter(it -> isAnotherPeers(it.sources())).isPresent()) {
      return;
    }
    Map<Integer, String> sources = new TreeMap<>();
    known.ifPresent(it -> sources.putAll(it.sources()));
    sources.put(link.namespace().id(), link.partner());
    Optional<ImportedProviderAccount> next =
        holder
            .provider()
            .map(it ->
                new ImportedProviderAccount(
                    user.name(), it.person(), it.standing(), sources, it.validUntilMillis()));
    if (!next.equals(known)
        || known.flatMap(it -> ImportCredentials.unrenewedLease(state, it)).isPresent()) {
      steps.add(new ImportCredentials.Standing(user.name(), next));
    }
  }
}
