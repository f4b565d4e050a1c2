package io.skerry.client.internal.namespace;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileVersions;
import io.skerry.client.LinkPolicy;
import io.skerry.client.Restrictions;
import io.skerry.client.StagedFile;
import io.skerry.client.VersionStatus;
import io.skerry.client.VersionedName;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.proto.rpc.ListVersionedNamesReply;
import io.skerry.proto.rpc.ListVersionedNamesRequest;
import io.skerry.proto.rpc.ListVersionsRequest;
import io.skerry.proto.rpc.PurgeVersionsRequest;
import io.skerry.proto.rpc.VersionEntry;
import io.skerry.proto.rpc.VersionServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// Implements [FileVersions] with metadata requests and the read-only paths of versions.
public final class VersionCalls implements FileVersions {
  private static final int OWNER_ONLY = 0700;
  private static final int PERMISSION_BITS = 0777;
  private static final int MAX_LINKS = 40;
  private static final Set<ErrorCode> SKIPPED =
      EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.NOT_FOUND, ErrorCode.IS_A_DIRECTORY);

  private final MetadataCalls calls;
  private final FileSystem files;

  public VersionCalls(MetadataCalls calls, FileSystem files) {
    this.calls = calls;
    this.files = files;
  }

  @Override
  public List<VersionStatus> list(String path) throws SkerryException {
    RemotePath file = RemotePath.parseInNamespace(path);
    return entries(file).stream().map(entry -> version(file, entry)).toList();
  }

  @Override
  public List<VersionedName> listDirectory(String path) throws SkerryException {
    RemotePath directory = RemotePath.parseInNamespace(path);
    var request =
        ListVersionedNamesRequest.newBuilder().setFile(directory.reference(LinkPolicy.FOLLOW));
    List<VersionedName> names = new ArrayList<>();
    do {
      ListVersionedNamesReply page =
          calls.query(directory, VersionServiceGrpc.getListVersionedNamesMethod(), request.build());
      for (var entry : page.getEntriesList()) {
        names.add(
            new VersionedName(
                entry.getName(),
                entry.getDirectory(),
                entry.getDeleted(),
                FileStatusMapper.instant(entry.getChangedNanos())));
      }
      request.setAfter(page.getNext());
    } while (!request.getAfter().isEmpty());
    return List.copyOf(names);
  }

  private List<VersionEntry> entries(RemotePath file) throws SkerryException {
    var request = ListVersionsRequest.newBuilder().setFile(file.reference(LinkPolicy.FOLLOW));
    return calls
        .query(file, VersionServiceGrpc.getListVersionsMethod(), request.build())
        .getEntriesList();
  }

  private static VersionStatus version(RemotePath file, VersionEntry entry) {
    boolean current = entry.getGeneration() == 0;
    RemotePath content =
        current
            ? file
            : new RemotePath(file.namespace(), List.of(".snapshots", "@" + entry.getGeneration()));
    return new VersionStatus(
        FileStatusMapper.instant(entry.getWrittenNanos()),
        entry.getAuthor(),
        current,
        FileStatusMapper.status(content, entry.getAttributes()));
  }

  private static VersionStatus find(RemotePath file, List<VersionEntry> entries, String id)
      throws SkerryException {
    return entries.stream()
        .map(entry -> version(file, entry))
        .filter(version -> version.id().equals(id))
        .findFirst()
        .orElseThrow(() -> file.failure(ErrorCode.NOT_FOUND, "No such version: " + id));
  }

  @Override
  public FileReader open(String path, String id) throws SkerryException {
    RemotePath file = RemotePath.parseInNamespace(path);
    VersionStatus version = find(file, entries(file), id);
    FileReader reader = files.open(version.status().path());
    if (version.current() && !reader.status().versionId().equals(id)) {
      reader.close();
      throw SkerryException.of(ErrorCode.VERSION_CONFLICT, file.toString());
    }
    return reader;
  }

  @Override
  public FileStatus restore(String path, String id) throws SkerryException {
    RemotePath file = RemotePath.parseInNamespace(path);
    List<VersionEntry> entries = entries(file);
    FileStatus source = find(file, entries, id).status();
    VersionStatus newest = version(file, entries.get(0));
    RemotePath target = isLink(file) ? expandLinks(file) : file;
    if (!newest.current()) {
      // Their former permissions are unknown, so they are private.
      createPrivateDirectories(target.parent());
    }
    try (StagedFile staged = files.stage(target.text(), "", false)) {
      if (source.size() > 0) {
        staged.append(source.path(), source.version(), 0, source.size());
      }
      Restrictions restrictions = files.attributes().restrictions(source);
      staged.restrictOnReplace(restrictions);
      return newest.current()
          ? staged.replace(newest.status())
          : recreate(
              staged,
              newest.status(),
              restrictions.and(files.attributes().restrictions(newest.status())),
              entries.get(0).getPermissionsChanged());
    }
  }

  private void createPrivateDirectories(RemotePath directory) throws SkerryException {
    if (directory.isNamespaceRoot() || files.exists(directory.text())) {
      return;
    }
    createPrivateDirectories(directory.parent());
    try {
      files.createDirectory(directory.text(), OWNER_ONLY);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
        throw e;
      }
    }
  }

  private FileStatus recreate(
      StagedFile staged, FileStatus last, Restrictions restrictions, boolean permissionsChanged)
      throws SkerryException {
    EntryAttributes restricted =
        EntryAttributes.ofMode(last.mode() & OWNER_ONLY)
            .withXattrs(last.hasXattrs() ? files.attributes().getAll(last.path()) : Map.of());
    if (permissionsChanged) {
      return staged.publish(restricted, false);
    }
    EntryAttributes exact =
        restricted
            .withMode(last.mode() & PERMISSION_BITS)
            .withOwners(Optional.of(last.owner()), Optional.of(last.group()))
            .withAcls(
                last.hasAcl() ? files.attributes().acl(last.path()).access() : List.of(),
                List.of());
    try {
      return staged.publish(restrictions.applyTo(exact), false);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_PERMITTED) {
        throw e;
      }
      // Another user's file stays shared with the members of a share, with those that its ACL
      // names, and with that user.
      return staged.publish(
          restrictions.applyTo(
              last.hasAcl()
                  ? restricted
                      .withMode(exact.mode() & 0777)
                      .withAcls(files.attributes().acl(last.path()).accessForNewOwner(), List.of())
                  : restricted),
          false);
    }
  }

  private boolean isLink(RemotePath path) throws SkerryException {
    return files.exists(path.text()) && files.stat(path.text()).isSymbolicLink();
  }

  /// Expands the symbolic links of a path as the server does. The result need not exist.
  private RemotePath expandLinks(RemotePath path) throws SkerryException {
    RemotePath resolved = new RemotePath(path.namespace(), List.of(), path.start());
    List<String> remaining = new ArrayList<>(path.names());
    for (int links = 0; !remaining.isEmpty(); ) {
      String name = remaining.remove(0);
      if (name.equals("..")) {
        resolved = resolved.isNamespaceRoot() ? resolved : resolved.parent();
      } else if (!name.isEmpty() && !name.equals(".")) {
        resolved = resolved.child(name);
      }
      if (isLink(resolved)) {
        if (++links > MAX_LINKS) {
          throw SkerryException.of(ErrorCode.SYMBOLIC_LINK_LOOP, path.toString());
        }
        String link = files.stat(resolved.text()).linkTarget().orElse(name);
        resolved = link.startsWith("/") ? RemotePath.parse("/") : resolved.parent();
        remaining.addAll(0, List.of(link.split("/", -1)));
      }
    }
    return resolved;
  }

  @Override
  public long purge(String path) throws SkerryException {
    RemotePath file = RemotePath.parseInNamespace(path);
    var request = PurgeVersionsRequest.newBuilder().setFile(file.reference(LinkPolicy.FOLLOW));
    long total = 0;
    int deleted;
    do {
      deleted =
          calls
              .mutate(
                  file,
                  VersionServiceGrpc.getPurgeVersionsMethod(),
                  id -> request.setId(id).build())
              .getDeleted();
      total += deleted;
    } while (deleted > 0);
    if (total == 0 && files.stat(path, LinkPolicy.FOLLOW).isDirectory()) {
      throw SkerryException.of(ErrorCode.IS_A_DIRECTORY, file.toString());
    }
    return total;
  }

  @Override
  public long purgeTree(String path) throws SkerryException {
    boolean exists = files.exists(path);
    if (exists && !files.stat(path).isDirectory()) {
      return purge(path);
    }
    long total = 0;
    Deque<String> directories = new ArrayDeque<>(List.of(path));
    while (!directories.isEmpty()) {
      String directory = directories.pop();
      try {
        total += purgeEntries(directory, directories);
      } catch (SkerryException e) {
        if (directory.equals(path) && !exists && e.errorCode() != ErrorCode.PERMISSION_DENIED) {
          return purge(path); // a deleted file
        } else if (directory.equals(path) || !SKIPPED.contains(e.errorCode())) {
          throw e;
        }
      }
    }
    return total;
  }

  /// @param subdirectories receives the directories that remain to be visited
  private long purgeEntries(String directory, Deque<String> subdirectories) throws SkerryException {
    long total = 0;
    for (VersionedName name : listDirectory(directory)) {
      String path = directory + '/' + name.name();
      try {
        total += purge(path);
      } catch (SkerryException e) {
        if (!SKIPPED.contains(e.errorCode())) {
          throw e;
        } else if (name.directory()) {
          subdirectories.push(path);
        }
      }
    }
    try {
      if (files.exists(directory)) {
        for (FileStatus entry : files.listNames(directory)) {
          if (entry.isDirectory()) {
            subdirectories.push(entry.path());
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw (SkerryException) Objects.requireNonNull(e.getCause());
    }
    return total;
  }
}
