package io.skerry.client;

import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// Changes who can access a directory or a namespace, and reports the access that exists by other
/// means, which the user may not expect. Thread-safe.
public final class AccessChanges {
  private static final String EVERYBODY = "everybody";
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
  /// @param remaining after a removal, the shares at, above or below the directory that still
  ///   include the grantee
  public record ShareResult(
      String path, ShareUpdate update, boolean openToEverybody, List<ShareStatus> remaining) {
    public ShareResult {
      remaining = List.copyOf(remaining);
    }
  }

  /// The result of setting a role.
  ///
  /// @param roleOfEverybody the role of `everybody`, if it exceeds the one that was set
  /// @param remaining the grantee's shares that exceed the role that was set
  public record GrantResult(
      NamespaceStatus namespace,
      Optional<NamespaceRole> roleOfEverybody,
      List<ShareStatus> remaining) {
    public GrantResult {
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

  /// Does [Shares#remove] for the share of exactly this directory.
  ///
  /// @return empty if there is no such share
  public Optional<ShareResult> unshare(String directory, String grantee, LongConsumer progress)
      throws SkerryException {
    String path = realPathIfPermitted(directory);
    List<ShareStatus> all = files.shares().list(path);
    Optional<ShareStatus> share =
        all.stream()
            .filter(it -> it.path().equals(Optional.of(path)) && it.grantee().equals(grantee))
            .findFirst();
    if (share.isEmpty()) {
      return Optional.empty();
    }
    ShareUpdate update = files.shares().remove(share.get(), progress);
    List<ShareStatus> remaining = new ArrayList<>();
    for (ShareStatus other : all) {
      if (!other.equals(share.get())
          && other.role() != NamespaceRole.NONE
          && includes(other.grantee(), grantee)) {
        remaining.add(other);
      }
    }
    return Optional.of(new ShareResult(path, update, isOpenToEverybody(path), remaining));
  }

  /// Does [ClusterAdmin#grantRole].
  public GrantResult grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    NamespaceStatus changed = cluster.grantRole(namespace, grantee, role);
    return new GrantResult(
        changed,
        Optional.of(roleOfEverybody(changed)).filter(it -> !role.includes(it)),
        files.shares().list("/" + namespace).stream()
            .filter(it -> it.grantee().equals(grantee) && !role.includes(it.role()))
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

  private boolean includes(String grantee, String other) throws SkerryException {
    return grantee.equals(other)
        || (grantee.startsWith("group:")
            && cluster.users().stream()
                .anyMatch(
                    it ->
                        other.equals("user:" + it.name())
                            && it.isMemberOf(grantee.substring("group:".length()))));
  }

  private static NamespaceRole roleOfEverybody(NamespaceStatus namespace) {
    return namespace.roles().getOrDefault(EVERYBODY, NamespaceRole.NONE);
  }

  /// Descends from the root, so that it never looks into a directory that is closed to others.
  private boolean isOpenToEverybody(String directory) throws SkerryException {
    List<String> names = List.of(directory.substring(1).split("/", -1));
    if (roleOfEverybody(cluster.namespace(names.get(0))) == NamespaceRole.NONE) {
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
