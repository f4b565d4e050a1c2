package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.MirrorPairing.Mode;
import io.skerry.mirror.MirrorPairing.Request;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.proto.types.MirrorConfig.Settings;
import io.skerry.proto.types.ShellCommand;
import io.skerry.transport.security.MirrorToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// A request to pair that has passed every check that is possible without using its token. The
/// clusters repeat the checks that matter when they create the rows.
///
/// @param established whether another token created the link
/// @param linked whether the local namespace has other links
/// @param replaced the link to a lost partner, which the new one replaces
record PairingPlan(
    Request request,
    MirrorToken token,
    String id,
    String name,
    boolean established,
    boolean linked,
    Optional<MirrorLink> replaced) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  static PairingPlan of(Skerry admin, Request request) throws IOException {
    MirrorToken token = parse(request.token());
    List<MirrorLink> links = admin.cluster().mirrors().list(request.namespace());
    if (isIssuedBy(token, admin.cluster().describe().cluster(), request.namespace())) {
      throw new IOException(
          "the token is for /"
              + request.namespace()
              + " of this cluster; a namespace cannot mirror itself");
    }
    // A repeated attempt recognizes its rows by this ID, which others cannot guess.
    String id =
        UUID.nameUUIDFromBytes(token.joinToken().secret().getBytes(StandardCharsets.UTF_8))
            .toString();
    for (MirrorLink link : links) {
      if (isIssuedBy(token, link.peer().clusterId(), link.peer().namespace())) {
        requireSameLink(request, link);
        return new PairingPlan(
            request,
            token,
            link.id(),
            validName(link.name()),
            !link.id().equals(id),
            links.size() > 1,
            Optional.empty());
      }
    }
    String name = validName(request.name().orElse(request.namespace()));
    Optional<MirrorLink> replaced =
        request.replace() && request.mode() != Mode.PULL
            ? lostLink(request, links, name)
            : Optional.empty();
    links = links.stream().filter(it -> !replaced.equals(Optional.of(it))).toList();
    for (MirrorLink link : admin.cluster().mirrors().list()) {
      if (link.name().equals(name)
          && !link.id().equals(id)
          && !replaced.map(MirrorLink::id).equals(Optional.of(link.id()))) {
        throw new IOException(
            ("mirror %s already exists; choose another --name or, if %s is permanently lost,"
                    + " add --replace")
                .formatted(name, link.peer().siteName()));
      }
    }
    if (request.mode() == Mode.PULL) {
      requireTarget(admin, request.namespace(), links);
    } else {
      requireSource(admin, request, links);
    }
    return new PairingPlan(request, token, id, name, false, !links.isEmpty(), replaced);
  }

  /// Returns the link of the given name, or else the only one.
  private static Optional<MirrorLink> lostLink(Request request, List<MirrorLink> links, String name)
      throws IOException {
    List<MirrorLink> candidates =
        links.stream().filter(it -> links.size() == 1 || it.name().equals(name)).toList();
    if (candidates.isEmpty()) {
      if (!links.isEmpty()) {
        throw new IOException(
            "/%s has several links; select the lost one with --name"
                .formatted(request.namespace()));
      }
      return Optional.empty();
    }
    requireLost(candidates.getFirst());
    return Optional.of(candidates.getFirst());
  }

  static void requireLost(MirrorLink link) throws IOException {
    if (!link.role().isWritable()) {
      throw new IOException(
          "only a primary can replace its partner; see: "
              + ShellCommand.of("skerry mirror status %s", link.name()));
    } else if (ChangePreview.reachesPartner(link)) {
      throw new IOException(
          "mirror %s still reaches %s; to end it anyway, run: %s"
              .formatted(
                  link.name(),
                  link.peer().siteName(),
                  ShellCommand.of("skerry mirror delete %s", link.name())));
    }
  }

  private static MirrorToken parse(String text) throws SkerryException {
    try {
      return MirrorToken.parse(text);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  private static boolean isIssuedBy(MirrorToken token, String cluster, String namespace) {
    return token.joinToken().cluster().equals(cluster)
        && token.account().namespace().equals(namespace);
  }

  static String validName(String name) throws IOException {
    if (!NAME.matcher(name).matches()) {
      throw new IOException(
          "a mirror's name must have 1 to 64 characters from A-Z a-z 0-9 . _ - and start with a"
              + " letter or digit");
    }
    return name;
  }

  private static void requireSameLink(Request request, MirrorLink link) throws IOException {
    requireNoFailover(link);
    boolean sameRole = link.role() == Role.FROZEN || link.role() == request.mode().localRole();
    if (!sameRole || !request.name().orElse(link.name()).equals(link.name())) {
      String flags =
          switch (link.role()) {
            case REPLICA -> "with --pull";
            case PEER -> "with --two-way";
            default -> "without --pull or --two-way";
          };
      throw new IOException(
          ("mirror %s already joins these namespaces, and a second link would form a cycle;"
                  + " to pair it again, repeat the command under that name and %s")
              .formatted(link.name(), flags));
    }
  }

  static void requireNoFailover(MirrorLink link) throws IOException {
    if (link.role() == Role.PROMOTING) {
      throw new IOException(
          "first complete the failover to /"
              + link.namespace()
              + ": "
              + ShellCommand.of("skerry mirror failover %s", link.name()));
    }
  }

  private static void requireTarget(Skerry admin, String namespace, List<MirrorLink> links)
      throws IOException {
    if (!links.isEmpty()) {
      throw new IOException(
          "/%s already belongs to mirror %s; another link could form a cycle"
              .formatted(namespace, links.get(0).name()));
    }
    try {
      if (admin.files().listNames("/" + namespace).iterator().hasNext()) {
        throw new IOException(
            "/" + namespace + " is not empty; the target of a mirror must be empty");
      }
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void requireSource(Skerry admin, Request request, List<MirrorLink> links)
      throws IOException {
    if (request.mode() == Mode.TWO_WAY
        && links.stream().anyMatch(it -> it.role() == Role.REPLICA)) {
      throw new IOException(
          "/" + request.namespace() + " is a read-only replica and cannot have a two-way link");
    }
    for (NamespaceStatus namespace : admin.cluster().namespaces()) {
      if (namespace.name().equals(request.namespace())
          && !request.allowSiteBound()
          && !namespace.get(NamespaceSetting.SITES).isUnconstrained()) {
        throw new IOException(
            "/%s is bound to the sites %s; to let a mirror copy its data, use --ignore-sites"
                .formatted(namespace.name(), namespace.get(NamespaceSetting.SITES)));
      }
    }
  }

  /// Returns whether the local side is the one without other links, whose row is created last.
  boolean isLocalLeaf() {
    return request.mode() == Mode.PULL || (request.mode() == Mode.TWO_WAY && !linked);
  }

  MirrorSpec spec(PairingIdentity side, Role role, PairingIdentity other, boolean leaf) {
    return new MirrorSpec(
        side.account().namespace(),
        id,
        name,
        role,
        other.asPeer(),
        side.account().principal(),
        request.settings().orElse(Settings.DEFAULT),
        leaf,
        request.allowSiteBound());
  }
}
