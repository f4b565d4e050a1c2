package io.skerry.mirror;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.MirrorLink;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.NamespaceRole;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Who could not connect to this cluster after a failover. In a switchover, the former primary
/// still tells clients where to go.
///
/// @param users imported users without a credential for any of the namespaces
/// @param devices imported devices that have not contacted the primary since the links were created
public record DisconnectedClients(List<String> users, List<Device> devices) {
  static final DisconnectedClients NONE = new DisconnectedClients(List.of(), List.of());

  /// A device that does not know this site.
  ///
  /// @param note by default its host name
  public record Device(String user, String id, String note) {}

  static DisconnectedClients of(Skerry admin, List<MirrorLink> links) throws SkerryException {
    ClusterAdmin cluster = admin.cluster();
    List<CredentialStatus> credentials = new ArrayList<>();
    for (CredentialKind kind : CredentialKind.values()) {
      // The visitor of a link is not its creator.
      if (kind != CredentialKind.LINK) {
        credentials.addAll(cluster.credentials().listAll(kind));
      }
    }
    Set<String> connected =
        credentials.stream()
            .filter(it -> it.mirroredNamespaces().isEmpty() || !carrying(links, it).isEmpty())
            .map(CredentialStatus::user)
            .collect(Collectors.toSet());
    List<UserAccount> users = cluster.users();
    // The first administrator uses each site's own credentials.
    Set<String> administrators =
        users.stream()
            .filter(it -> it.uid() == 0)
            .map(UserAccount::name)
            .collect(Collectors.toSet());
    return new DisconnectedClients(
        users.stream()
            .filter(it -> it.homeSite().isPresent() && it.revokedAt().isEmpty())
            .filter(it -> !connected.contains(it.name()))
            .filter(hasAccess(admin, links))
            .map(UserAccount::name)
            .toList(),
        credentials.stream()
            .filter(it -> it.kind() == CredentialKind.DEVICE && isUninformed(it, links))
            .filter(it -> !administrators.contains(it.user()))
            .map(it -> new Device(it.user(), it.id(), it.note()))
            .toList());
  }

  private static Predicate<UserAccount> hasAccess(Skerry admin, List<MirrorLink> links)
      throws SkerryException {
    List<NamespaceStatus> namespaces =
        admin.cluster().namespaces().stream()
            .filter(it -> links.stream().anyMatch(link -> link.namespace().equals(it.name())))
            .toList();
    Set<String> grantees = new HashSet<>();
    for (NamespaceStatus namespace : namespaces) {
      admin.files().shares().list("/" + namespace.name()).stream()
          .filter(it -> it.role() != NamespaceRole.NONE)
          .forEach(it -> grantees.add(it.grantee()));
    }
    return user ->
        namespaces.stream().anyMatch(it -> it.roleOf(user) != NamespaceRole.NONE)
            || grantees.contains("user:" + user.name())
            || grantees.contains("group:" + user.group())
            || user.groups().stream().anyMatch(it -> grantees.contains("group:" + it));
  }

  private static List<MirrorLink> carrying(List<MirrorLink> links, CredentialStatus credential) {
    List<String> namespaces = credential.mirroredNamespaces().orElse(List.of());
    return links.stream().filter(it -> namespaces.contains(it.namespace())).toList();
  }

  /// A client learns the partners with its first response, also when it joins.
  private static boolean isUninformed(CredentialStatus device, List<MirrorLink> links) {
    Instant contact = device.lastActive().orElse(device.created());
    return carrying(links, device).stream().anyMatch(it -> contact.isBefore(it.status().paired()));
  }
}
