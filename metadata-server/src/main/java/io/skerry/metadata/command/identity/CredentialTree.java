package io.skerry.metadata.command.identity;

import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.withdrawal.AccessFact;
import io.skerry.metadata.rules.withdrawal.WithdrawalLog;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The credentials and unused join tokens of the root group, by the device or browser session from
/// which each was created (ADR 0049). Reads all of them once. Not thread-safe.
public final class CredentialTree {
  private final Map<String, Credential> byId = new TreeMap<>();
  private final Map<String, Token> invitationsById = new TreeMap<>();
  private final Map<String, Set<String>> children = new TreeMap<>();

  /// What was created from a credential, directly or through its user's other devices and sessions.
  ///
  /// @param credentials those that end with it
  /// @param invitations unused join tokens, which end too
  /// @param remaining the devices that it invited for other users, each of which starts a tree of
  ///   its own, and the spared credential
  public record Dependents(
      List<Credential> credentials, List<Token> invitations, List<Credential> remaining) {}

  private final boolean namesSessions;

  public CredentialTree(StateReader state) {
    this(state, state.scanAll(Credential.all()), state.scanAll(Token.all()));
  }

  private CredentialTree(StateReader state, List<Credential> credentials, List<Token> tokens) {
    namesSessions = WithdrawalLog.isEnabled(state);
    credentials.forEach(this::add);
    tokens.stream().filter(it -> it.use().isEmpty()).forEach(this::add);
  }

  /// Returns a tree that suffices to revoke one credential. Only devices and sessions have
  /// dependents.
  public static CredentialTree around(StateReader state, Credential target) {
    return target.kind() == CredentialKind.DEVICE || target.kind() == CredentialKind.SESSION
        ? new CredentialTree(state)
        : new CredentialTree(state, List.of(target), List.of());
  }

  private void add(Credential row) {
    byId.put(row.id(), row);
    childrenOf(row.terms().createdBy()).add(row.id());
  }

  private void add(Token row) {
    invitationsById.put(row.deviceId(), row);
    childrenOf(row.terms().createdBy()).add(row.deviceId());
  }

  private Set<String> childrenOf(String id) {
    return children.computeIfAbsent(id, _ -> new LinkedHashSet<>());
  }

  /// Returns the fact that revokes a credential with its dependents.
  ///
  /// @param spared the ID of the device or session from which the user does so; may be empty
  public static AccessFact.CredentialEnded revocation(Credential target, String spared) {
    return new AccessFact.CredentialEnded(
        target.id(), target.holder(), target.expiresAtMillis(), true, spared);
  }

  /// Returns the fact that ends a session but not what was created in it.
  static AccessFact.CredentialEnded signOut(Credential session) {
    return new AccessFact.CredentialEnded(
        session.id(), session.holder(), session.expiresAtMillis(), false, "");
  }

  public Optional<Credential> credential(AccessFact.CredentialEnded fact) {
    return Optional.ofNullable(byId.get(fact.id())).filter(it -> it.holder().equals(fact.holder()));
  }

  public Optional<Token> invitation(AccessFact.CredentialEnded fact) {
    return Optional.ofNullable(invitationsById.get(fact.id()))
        .filter(it -> it.holder().equals(fact.holder()));
  }

  /// Returns what else a fact ends. Its own credential need not exist any longer.
  public Dependents dependents(AccessFact.CredentialEnded fact) {
    var found = new Dependents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    if (!fact.withDependents()
        || fact.id().isEmpty()
        || (byId.containsKey(fact.id()) && credential(fact).isEmpty())) {
      return found;
    }
    credential(fact)
        .filter(it -> it.kind() == CredentialKind.SESSION && !namesSessions)
        .ifPresent(it -> found.invitations().addAll(possibleInvitations(it)));
    // A mirror partner could have sent a cycle.
    Set<String> visited = new TreeSet<>(List.of(fact.id()));
    Deque<String> queue = new ArrayDeque<>(childrenOf(fact.id()));
    for (String id = queue.poll(); id != null; id = queue.poll()) {
      Optional.ofNullable(invitationsById.get(id)).ifPresent(found.invitations()::add);
      Credential child = byId.get(id);
      if (child == null || !visited.add(id)) {
        continue;
      }
      if (id.equals(fact.spared())
          || (child.kind() == CredentialKind.DEVICE && !child.holder().equals(fact.holder()))) {
        found.remaining().add(child);
      } else {
        found.credentials().add(child);
        queue.addAll(childrenOf(id));
      }
    }
    return found;
  }

  /// In the format of 0.1.0, a join token names only the device behind a session.
  private List<Token> possibleInvitations(Credential session) {
    return childrenOf(session.terms().createdBy()).stream()
        .flatMap(id -> Optional.ofNullable(invitationsById.get(id)).stream())
        .filter(it -> it.role().isUser() && it.name().equals(session.name()))
        .toList();
  }

  /// Ends a credential or a join token, and the dependents that the fact includes. Records each in
  /// the withdrawal log.
  public void end(Overlay state, AccessFact.CredentialEnded fact, long nowMillis) {
    Dependents dependents = dependents(fact);
    List<Credential> ended = new ArrayList<>(dependents.credentials());
    credential(fact).ifPresent(ended::addFirst);
    for (Credential row : ended) {
      CredentialRules.revoke(state, row, nowMillis);
      var own =
          new AccessFact.CredentialEnded(
              row.id(), row.holder(), row.expiresAtMillis(), fact.withDependents(), fact.spared());
      if (WithdrawalLog.isEnabled(state) && WithdrawalLog.latest(state, own.subject()).isEmpty()) {
        WithdrawalLog.record(state, own, nowMillis);
      }
    }
    for (Token row :
        Stream.concat(invitation(fact).stream(), dependents.invitations().stream()).toList()) {
      state.delete(row.key());
      invitationsById.remove(row.deviceId());
    }
    CredentialRules.remember(state, ended, nowMillis);
    ended.forEach(row -> byId.remove(row.id()));
    if (!ended.isEmpty() && ended.getFirst().id().equals(fact.id())) {
      ended.forEach(row -> reparent(state, row.id(), ended.getFirst().terms().createdBy()));
    }
  }

  /// Ends a credential and its dependents of the same user, as the revocation of that user does.
  public void endOwn(Overlay state, Credential row, long nowMillis) {
    List<Credential> own = new ArrayList<>(dependents(revocation(row, "")).credentials());
    own.add(row);
    for (Credential ended : own) {
      if (ended.holder().equals(row.holder()) && byId.remove(ended.id()) != null) {
        CredentialRules.revoke(state, ended, nowMillis);
      }
    }
  }

  /// Deletes an expired credential.
  void expire(Overlay state, Credential row) {
    state.delete(row.key());
    byId.remove(row.id());
    reparent(state, row.id(), row.terms().createdBy());
  }

  /// Keeps what outlives its creator a dependent of the creator's ancestors.
  private void reparent(Overlay state, String id, String ancestor) {
    for (String child : List.copyOf(childrenOf(id))) {
      Credential row = byId.get(child);
      Token token = invitationsById.get(child);
      if (row != null && state.get(row.key()).isPresent()) {
        Credential moved = row.withTerms(row.terms().withCreator(ancestor));
        state.put(moved);
        add(moved);
      } else if (token != null && state.get(token.key()).filter(token::equals).isPresent()) {
        Token moved = token.withTerms(token.terms().withCreator(ancestor));
        state.put(moved);
        add(moved);
      }
    }
    children.remove(id);
  }
}
