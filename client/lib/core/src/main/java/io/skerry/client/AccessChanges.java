package io.skerry.client;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/// Changes who can access a directory or a namespace, and reports the access that exists by other
/// means, which the user may not expect. Thread-safe.
public final class AccessChanges {
  private static final String EVERYBODY = "everybody";
  private static final String USER = "user:";
  private static final String GROUP = "group:";
  private static final int OTHERS_SEARCH = 01;

  private final FileSystem files;
  private final ClusterAdmin cluster;

  public AccessChanges(Skerry client) {
    files = client.files();
    cluster = client.cluster();
  }

  /// The result of adding or removing a share.
  ///
  /// @param path the directory, without symbolic links
  /// @param openToEverybody whether every user has a role in the namespace and may enter the
  ///   directory without a share
  /// @param remaining always empty, because a removal that leaves access fails
  public record ShareResult(
      String path, ShareUpdate update, boolean openToEverybody, List<ShareStatus> remaining) {
    public ShareResult {
      remaining = List.copyOf(remaining);
    }
  }

  /// The result of setting a role.
  ///
  /// @param higherRoles the roles of `everybody` and of the grantee's groups that exceed the one
  ///   that was set, by grantee
  /// @param remaining the shares that include the grantee and exceed the role that was set
  public record GrantResult(
      NamespaceStatus namespace,
      Map<String, NamespaceRole> higherRoles,
      List<ShareStatus> remaining) {
    public GrantResult {
      higherRoles = Collections.unmodifiableMap(new TreeMap<>(higherRoles));
      remaining = List.copyOf(remaining);
    }
  }

  /// Does [Shares#add].
  ///
  /// @throws SkerryException INVALID_ARGUMENT if the path leads through a symbolic link, which
  ///   another user may have planted
  public ShareResult share(
      String directory, String grantee, NamespaceRole role, LongConsumer progress)
      throws SkerryException {
    String path = files.realPath(directory);
    if (!path.equals(directory)) {
      throw new SkerryException(
          ErrorCode.INVALID_ARGUMENT,
          directory,
          "%s leads through a symbolic link; to share its target, name %s"
              .formatted(directory, path));
    }
    ShareUpdate update = files.shares().add(path, grantee, role, progress);
    return new ShareResult(path, update, isOpenToEverybody(path), List.of());
  }

  /// Does [Shares#remove] for the share of exactly this file or directory.
  ///
  /// @return empty if there is no such share, and the grantee has no access through another
  public Optional<ShareResult> unshare(String directory, String grantee, LongConsumer progress)
      throws SkerryException {
    String path = realPathIfPermitted(directory);
    List<ShareStatus> covering = files.shares().covering(path);
    Optional<ShareStatus> share =
        covering.stream()
            .filter(it -> it.path().equals(Optional.of(path)) && it.grantee().equals(grantee))
            .findFirst();
    if (share.isPresent()) {
      return Optional.of(
          new ShareResult(path, files.shares().remove(share.get(), progress), false, List.of()));
    }
    Set<String> matching = granteesThatInclude(grantee);
    for (ShareStatus other : covering) {
      if (matching.contains(other.grantee())) {
        throw SkerryException.of(
            ErrorCode.ACCESS_REMAINS,
            path,
            "%s has access through the share of %s with %s"
                .formatted(grantee, other.path().orElseThrow(), other.grantee()));
      }
    }
    return Optional.empty();
  }

  /// Does [ClusterAdmin#grantRole].
  public GrantResult grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    NamespaceStatus changed = cluster.grantRole(namespace, grantee, role);
    Set<String> matching = granteesThatInclude(grantee);
    Map<String, NamespaceRole> higher = new TreeMap<>(changed.roles());
    higher.keySet().retainAll(matching);
    higher.values().removeIf(role::includes);
    return new GrantResult(
        changed,
        higher,
        files.shares().list("/" + namespace).stream()
            .filter(it -> matching.contains(it.grantee()) && !role.includes(it.role()))
            .toList());
  }

  /// An owner of the namespace can also remove a share that lies in another user's directory.
  private String realPathIfPermitted(String directory) throws SkerryException {
    try {
      return files.realPath(directory);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.PERMISSION_DENIED) {
        throw e;
      }
      return directory;
    }
  }

  /// Returns the grantee itself, `everybody` and, for a user, the user's groups.
  private Set<String> granteesThatInclude(String grantee) throws SkerryException {
    Set<String> grantees = new HashSet<>(List.of(grantee, EVERYBODY));
    if (grantee.startsWith(USER)) {
      Optional<UserAccount> user = cluster.findUser(grantee.substring(USER.length()));
      if (user.isPresent()) {
        grantees.add(GROUP + user.get().group());
        user.get().groups().forEach(it -> grantees.add(GROUP + it));
      }
    }
    return grantees;
  }

  /// Descends from the root, so that it never looks into a directory that is closed to others.
  private boolean isOpenToEverybody(String directory) throws SkerryException {
    List<String> names = List.of(directory.substring(1).split("/", -1));
    Map<String, NamespaceRole> roles = cluster.namespace(names.get(0)).roles();
    if (roles.getOrDefault(EVERYBODY, NamespaceRole.NONE) == NamespaceRole.NONE) {
      return false;
    }
    for (int depth = 1; depth <= names.size(); depth++) {
      String path = "/" + String.join("/", names.subList(0, depth));
      if (!files.exists(path) || (files.stat(path).mode() & OTHERS_SEARCH) == 0) {
        return false;
      }
    }
    return true;
  }
}
