package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.FailureText;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.mirror.link.StateFiles;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/// Links the namespaces that were created after a mirror of all namespaces (ADR 0073). Any of its
/// links can act as the *sponsor*, whose identities obtain those of the new link. Not thread-safe.
final class LaterLinks {
  private final Path root;
  private final BiConsumer<String, String> log;

  /// The last failure for each namespace, which is not logged again.
  private final Map<String, String> failures = new HashMap<>();

  /// One cluster, as the sponsor's identity sees it.
  private record End(LinkDirectory.Side side, Mirrors mirrors, Role role) {
    static End of(LinkDirectory sponsor, LinkDirectory.Side side, Skerry client)
        throws SkerryException {
      Mirrors mirrors = client.cluster().mirrors();
      return new End(side, mirrors, mirrors.get(side.namespace(), sponsor.id()).role());
    }

    boolean sendsTo(End other) {
      return role == Role.PEER
          ? other.role == Role.PEER
          : role == Role.PRIMARY && other.role == Role.REPLICA;
    }
  }

  /// @param log receives a namespace and what happened to it
  LaterLinks(Path root, BiConsumer<String, String> log) {
    this.root = root;
    this.log = log;
  }

  /// Creates the missing links of each pair of clusters.
  ///
  /// @param links the names of the link directories
  /// @return whether no namespace failed
  boolean create(List<String> links) {
    Set<List<String>> done = new HashSet<>();
    for (String name : links) {
      try {
        LinkDirectory sponsor = LinkDirectory.read(root.resolve(name));
        List<String> pair = List.of(sponsor.local().cluster(), sponsor.remote().cluster());
        if (sponsor.coversLaterNamespaces() && !done.contains(pair) && createThrough(sponsor)) {
          done.add(pair);
        }
      } catch (IOException e) {
        // The link's own service reports why it does not work, and another link may.
      }
    }
    return failures.isEmpty();
  }

  /// Returns whether another link to the same partner could add nothing.
  private boolean createThrough(LinkDirectory sponsor) throws IOException {
    try (Skerry first = Skerry.connect(sponsor.local().config());
        Skerry second = Skerry.connect(sponsor.remote().config())) {
      End local = End.of(sponsor, sponsor.local(), first);
      End remote = End.of(sponsor, sponsor.remote(), second);
      Map<String, String> outgoing =
          local.mirrors().laterNamespaces(local.side().namespace(), sponsor.id());
      Map<String, String> incoming =
          remote.mirrors().laterNamespaces(remote.side().namespace(), sponsor.id());
      if (local.sendsTo(remote)) {
        outgoing.forEach((namespace, id) -> attempt(sponsor, local, remote, namespace, id));
      }
      if (remote.sendsTo(local)) {
        incoming.keySet().removeAll(outgoing.keySet());
        incoming.forEach((namespace, id) -> attempt(sponsor, remote, local, namespace, id));
      }
      return local.sendsTo(remote) || remote.sendsTo(local);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.UNAVAILABLE) {
        return true;
      }
      throw e;
    }
  }

  private void attempt(LinkDirectory sponsor, End source, End target, String namespace, String id) {
    try {
      link(sponsor, source, target, namespace, id);
      failures.remove(namespace);
      log.accept(namespace, "linked the new namespace /" + namespace);
    } catch (IOException e) {
      String reason = FailureText.describe(e);
      boolean reserved = e instanceof SkerryException it && it.errorCode() == ErrorCode.LOCKED;
      if (!reserved && !reason.equals(failures.put(namespace, reason))) {
        log.accept(namespace, "cannot link the new namespace: " + reason + "; retrying");
      }
    }
  }

  /// The target goes first, because it is the more likely to refuse.
  private void link(LinkDirectory sponsor, End source, End target, String namespace, String id)
      throws IOException {
    String suffix =
        sponsor
            .name()
            .substring(Math.min(sponsor.name().length(), source.side().namespace().length()));
    Path directory = root.resolve(PairingPlan.validName(namespace + suffix));
    if (LinkDirectory.exists(directory)
        ? !LinkDirectory.read(directory).id().equals(id)
        : !StateFiles.list(directory).stream().allMatch(LinkDirectory::isLeftByPairing)) {
      throw new IOException(directory + " belongs to another link; if that was deleted, remove it");
    }
    try (PairingIdentity receiver = join(sponsor, target, namespace);
        PairingIdentity sender = join(sponsor, source, namespace)) {
      String name = receiver.mirrors().createLater(namespace, id, /* leaf= */ true).name();
      var _ = sender.mirrors().createLater(namespace, id, /* leaf= */ false);
      boolean sendsFromLocal = source.side().equals(sponsor.local());
      var link =
          new LinkDirectory(
              directory,
              id,
              name,
              (sendsFromLocal ? sender : receiver).store(directory),
              (sendsFromLocal ? receiver : sender).store(directory));
      link.write();
      link.setCoversLaterNamespaces(true);
    }
  }

  private static PairingIdentity join(LinkDirectory sponsor, End end, String namespace)
      throws IOException {
    String token = end.mirrors().createLaterToken(sponsor.id(), namespace);
    return PairingIdentity.join(MirrorToken.parse(token), JoinKey.create());
  }
}
