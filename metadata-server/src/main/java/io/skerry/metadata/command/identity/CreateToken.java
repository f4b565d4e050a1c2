package io.skerry.metadata.command.identity;

import static io.skerry.metadata.state.RejectedException.alreadyExists;
import static io.skerry.metadata.state.RejectedException.invalid;
import static io.skerry.metadata.state.RejectedException.notFound;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.rules.cluster.AccountName;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TokenScope;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Stores a new join token under the SHA-256 hash of its secret. Outcome: `macVersion`.
@SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
public record CreateToken(
    Caller caller,
    byte[] hash,
    Role role,
    String name,
    Node.Location location,
    long expiresAtMillis,
    int macVersion,
    CredentialTerms terms)
    implements ClientCommand {
  private static final int HASH_BYTES = 32;

  /// A further token replaces the one that expires first.
  private static final int MAX_OWN_TOKENS = 20;

  /// Does not apply to invitations by an administrator.
  private static final int MAX_OWN_DEVICES = 200;

  /// Creates a command for a token without terms.
  public CreateToken(
      Caller caller,
      byte[] hash,
      Role role,
      String name,
      Node.Location location,
      long expiresAtMillis,
      int macVersion) {
    this(caller, hash, role, name, location, expiresAtMillis, macVersion, CredentialTerms.NONE);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.ADMINISTRATION, SpaceUse.SIGNS_IN, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (!caller.superuser()) {
      requireOwnDevice(state);
    }
    if (role != Role.MIRROR) {
      AccountName.requireAccount(name);
    }
    if (hash.length != HASH_BYTES) {
      throw invalid("A token hash must be 32 bytes long");
    }
    if (role == Role.METADATA
        && state.get(Peer.key(name)).filter(peer -> !peer.isMember()).isPresent()) {
      throw alreadyExists("Metadata server " + name + " was removed; its name cannot be reused");
    }
    if (role.isServer()) {
      requireNameUnusedByOtherRoles(state);
    }
    if (role.isUser() && state.get(User.key(name)).isEmpty()) {
      throw notFound("No such user: " + name);
    }
    if (role.isUser()) {
      ProviderAccounts.requireInvitable(state, name, role);
    }
    if (role != Role.USER && !terms.scope().equals(TokenScope.FULL)) {
      throw invalid("Only a device with the user role can be limited to a path or to reading");
    }
    CredentialRules.requireValid(state, caller, terms);
    MacSecrets.requireNotRetired(state, macVersion);
    state.put(
        new Token(hash, role, name, location, expiresAtMillis, Optional.empty(), macVersion)
            .withTerms(terms));
    return Outcome.done((long) macVersion);
  }

  /// Users invite their own devices and browsers.
  private void requireOwnDevice(Overlay state) throws RejectedException {
    if ((role != Role.USER && role != Role.OPERATOR)
        || (role == Role.OPERATOR && ProviderAccounts.of(state, name).isEmpty())
        || state.get(User.key(name)).filter(it -> it.uid() == caller.uid()).isEmpty()) {
      Permissions.requireSuperuser(caller);
    }
    List<Token> own =
        state.scanAll(Token.all()).stream()
            .filter(it -> it.role() == role && it.name().equals(name))
            .sorted(Comparator.comparingLong(Token::expiresAtMillis).reversed())
            .toList();
    own.stream().skip(MAX_OWN_TOKENS - 1).forEach(it -> state.delete(it.key()));
    if (state.scan(Credential.of(CredentialKind.DEVICE, name), MAX_OWN_DEVICES).size()
        == MAX_OWN_DEVICES) {
      throw new RejectedException(
          ErrorCode.QUOTA_EXCEEDED,
          "%s has %d devices, which is the limit; revoke some (see skerry device list)"
              .formatted(name, MAX_OWN_DEVICES));
    }
  }

  /// If two servers shared a name, only one could register, and its row would hide the other's
  /// certificate from `health` and `node revoke`.
  private void requireNameUnusedByOtherRoles(Overlay state) throws RejectedException {
    Optional<Node> node =
        state.scanAll(Node.all()).stream().filter(it -> it.name().equals(name)).findFirst();
    if (node.filter(it -> it.role() != role).isPresent()) {
      throw alreadyExists("Another node is already named " + name);
    }
    if (node.isEmpty() && role != Role.METADATA) {
      RegisterNode.requireNotPeerName(state, name);
    }
    List<Token> others =
        state.scanAll(Token.all()).stream()
            .filter(token -> token.name().equals(name) && token.role() != role)
            .toList();
    if (!RevokeUnregisteredNode.unregisteredTokens(state, others).isEmpty()) {
      throw alreadyExists(
          "%s already has a join token for another role; choose another name, or run %s"
              .formatted(name, ShellCommand.of("skerry node revoke %s", name)));
    }
  }
}
