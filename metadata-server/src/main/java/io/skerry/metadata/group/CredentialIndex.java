package io.skerry.metadata.group;

import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.RevokedCredential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The credentials and join tokens in a [RootGroupSnapshot], except access tokens. Immutable.
public final class CredentialIndex {
  private final List<Token> mirrorTokens;
  private final Map<String, Credential> credentials = new HashMap<>();
  private final Map<String, List<Credential>> workloadsByUser = new HashMap<>();
  private final List<Credential> gateways;
  private final Map<String, List<Credential>> linksByNamespace = new HashMap<>();
  private final Set<String> joinedUsers = new HashSet<>();
  private final List<RevokedCredential> revokedCredentials;
  private final List<Token> unregisteredTokens;
  private final Set<String> revokedCredentialIds = new HashSet<>();

  CredentialIndex(StateReader state) {
    List<Credential> devices = state.scanAll(Credential.of(CredentialKind.DEVICE));
    gateways = devices.stream().filter(row -> row.role() == Role.GATEWAY).toList();
    devices.forEach(row -> credentials.put(row.id(), row));
    state
        .scanAll(Credential.of(CredentialKind.SESSION))
        .forEach(row -> credentials.put(row.id(), row));
    credentials.values().stream()
        .filter(it -> it.role().isUser())
        .forEach(it -> joinedUsers.add(it.name()));
    state
        .scanAll(Credential.of(CredentialKind.S3_KEY))
        .forEach(row -> credentials.put(row.id(), row));
    for (Credential link : state.scanAll(Credential.of(CredentialKind.LINK))) {
      credentials.put(link.id(), link);
      linksByNamespace
          .computeIfAbsent(link.terms().scope().namespace(), _ -> new ArrayList<>())
          .add(link);
    }
    for (Credential row : state.scanAll(Credential.of(CredentialKind.WORKLOAD))) {
      credentials.put(row.id(), row);
      workloadsByUser.computeIfAbsent(row.name(), _ -> new ArrayList<>()).add(row);
    }
    List<Token> tokens = state.scanAll(Token.all());
    mirrorTokens = tokens.stream().filter(token -> token.role() == Role.MIRROR).toList();
    unregisteredTokens =
        RevokeUnregisteredNode.unregisteredTokens(
            state, tokens.stream().filter(it -> it.use().isPresent()).toList());
    revokedCredentials = List.copyOf(state.scanAll(RevokedCredential.all()));
    revokedCredentials.forEach(token -> revokedCredentialIds.add(token.id()));
  }

  /// Returns whether a user has a device or a browser session.
  boolean hasJoined(String user) {
    return joinedUsers.contains(user);
  }

  /// Looks up a device, a session or an S3 key. Access tokens are too numerous to be part of a
  /// snapshot.
  public Optional<Credential> credential(CredentialKind kind, String id) {
    return Optional.ofNullable(credentials.get(id)).filter(row -> row.kind() == kind);
  }

  /// Returns the workload bindings of a user.
  public List<Credential> workloads(String user) {
    return List.copyOf(workloadsByUser.getOrDefault(user, List.of()));
  }

  /// Returns the devices that have the gateway role.
  public List<Credential> gateways() {
    return gateways;
  }

  /// Returns the S3 URL that a gateway registered most recently, or an empty string.
  public String gatewayEndpoint() {
    return newestUrl(Credential.Device::endpoint);
  }

  /// Returns the share links into a namespace, including expired ones.
  public List<Credential> links(String namespace) {
    return Collections.unmodifiableList(linksByNamespace.getOrDefault(namespace, List.of()));
  }

  /// Like [#gatewayEndpoint], for the shared console. The URL does not end with a slash.
  public String consoleUrl() {
    return newestUrl(Credential.Device::consoleUrl);
  }

  private String newestUrl(Function<Credential.Device, String> url) {
    return gateways.stream()
        .map(row -> (Credential.Device) row.detail())
        .filter(it -> !url.apply(it).isEmpty())
        .max(Comparator.comparingLong(Credential.Device::registeredAtMillis))
        .map(url)
        .orElse("");
  }

  /// Returns the unexpired mirror tokens that are unused or whose pairing has not ended.
  public List<Token> mirrorTokens(long nowMillis) {
    return mirrorTokens.stream().filter(token -> token.expiresAtMillis() > nowMillis).toList();
  }

  /// Returns the revoked credentials whose certificates may not have expired.
  public List<RevokedCredential> revokedCredentials() {
    return revokedCredentials;
  }

  public boolean isCredentialRevoked(String id) {
    return revokedCredentialIds.contains(id);
  }

  /// Returns the redeemed join tokens of servers that have never sent a heartbeat.
  public List<Token> unregisteredTokens() {
    return unregisteredTokens;
  }
}
