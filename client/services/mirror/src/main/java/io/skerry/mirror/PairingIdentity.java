package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.StateFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorAccount;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.MirrorToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A mirror identity that was just issued, and a client that uses it.
record PairingIdentity(MirrorAccount account, JoinedIdentity joined, Skerry client, String site)
    implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// Redeems a token. Can be repeated with the same key until the pairing ends.
  static PairingIdentity join(MirrorToken token, JoinKey key) throws IOException {
    JoinedIdentity joined;
    try {
      joined = JoinClient.join(token.joinToken().text(), key, List.of(), TIMEOUT);
    } catch (SkerryException e) {
      throw explain(token, e);
    }
    if (!joined.name().equals(token.account().name())) {
      throw new IOException("the token was altered: it was issued for " + joined.name());
    }
    try {
      MutualTls tls =
          new MutualTls(
              key.pair().getPrivate(),
              Pem.certificates(joined.certificateChain()),
              TrustBundle.parse(joined.ca()));
      ClientConfig config = ClientConfig.of(joined.cluster(), joined.metadataServers(), tls);
      Skerry client = Skerry.connect(config);
      try {
        String site = client.cluster().partners().locateNamespaces().site().name();
        return new PairingIdentity(token.account(), joined, client, site);
      } catch (SkerryException e) {
        client.close();
        throw e;
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("the cluster issued an invalid certificate", e);
    }
  }

  private static SkerryException explain(MirrorToken token, SkerryException e) {
    String advice;
    if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
      advice =
          "create another at that cluster: "
              + ShellCommand.of("skerry mirror token %s", token.account().namespace());
    } else if (isLoopback(token.joinToken().servers())) {
      advice =
          "that cluster accepts connections only from its own machine, so run this command there or"
              + " use a server started with --host";
    } else {
      return e;
    }
    return new SkerryException(e.errorCode(), "", e.getMessage() + "; " + advice, e);
  }

  static boolean isLoopback(List<String> servers) {
    return servers.stream().allMatch(it -> it.matches("(127\\.[\\d.]+|localhost|\\[::1]):\\d+"));
  }

  Mirrors mirrors() {
    return client.cluster().mirrors();
  }

  /// Describes this side for the row of the other.
  MirrorConfig.Peer asPeer() {
    return new MirrorConfig.Peer(joined.cluster(), account.namespace(), site);
  }

  Optional<MirrorLink> find(String id) throws SkerryException {
    try {
      return Optional.of(mirrors().get(account.namespace(), id));
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Replaces a side's identity. Revokes first, because only the row remembers the old one.
  void takeOver(MirrorLink side) throws SkerryException {
    if (!side.principal().equals(account.principal())) {
      revokeIfKnown(mirrors(), side.principal());
      mirrors().acquire(side.namespace(), side.id());
    }
  }

  static void revokeIfKnown(Mirrors mirrors, String principal) throws SkerryException {
    try {
      if (MirrorAccount.parse(principal).isPresent()) {
        mirrors.revoke(principal);
      }
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  LinkDirectory.Side store(Path linkDirectory) throws IOException {
    Path directory = linkDirectory.resolve(account.name());
    IdentityFiles files = IdentityFiles.in(directory);
    StateFiles.write(files.key(), joined.privateKey());
    StateFiles.write(files.certificate(), joined.certificateChain());
    StateFiles.write(files.ca(), joined.ca());
    return new LinkDirectory.Side(
        joined.cluster(), account, directory, joined.metadataServers(), site);
  }

  @Override
  public void close() {
    client.close();
  }
}
