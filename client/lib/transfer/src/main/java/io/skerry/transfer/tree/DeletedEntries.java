package io.skerry.transfer.tree;

import io.skerry.client.FileSystem;
import io.skerry.client.TrashedFile;
import io.skerry.client.VersionedName;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// What was deleted from a folder: entries in the trash, and names that have only versions left.
public record DeletedEntries(FileSystem files) {

  private static final Set<ErrorCode> NO_VERSIONS =
      EnumSet.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NOT_PERMITTED);

  private static final int PURGE_BATCH = 100;

  /// Returns the deleted or renamed names in a folder that have versions, except those of
  /// `trashed`.
  public Collection<VersionedName> versionedNames(String folder, Stream<TrashedFile> trashed)
      throws SkerryException {
    Map<String, VersionedName> names = new LinkedHashMap<>();
    try {
      files.versions().listDirectory(folder).stream()
          .filter(VersionedName::deleted)
          .forEach(it -> names.put(key(folder + "/" + it.name(), it.directory()), it));
    } catch (SkerryException e) {
      if (!NO_VERSIONS.contains(e.errorCode())) {
        throw e;
      }
    }
    trashed.forEach(it -> names.remove(key(it.path(), it.status().isDirectory())));
    return names.values();
  }

  /// A name can have been both a file and a directory.
  private static String key(String path, boolean directory) {
    return directory ? path + "/" : path;
  }

  /// Purges the trash entries at or below a folder, and returns their number.
  public long empty(String folder) throws SkerryException {
    long deleted = 0;
    List<TrashedFile> batch = olderThan(folder, Long.MAX_VALUE).limit(PURGE_BATCH).toList();
    while (!batch.isEmpty()) {
      deleted += purge(batch);
      batch = olderThan(folder, batch.getLast().id()).limit(PURGE_BATCH).toList();
    }
    return deleted;
  }

  /// Also deletes the entries' versions, which would otherwise take their place in the listing.
  public long purge(List<TrashedFile> entries) throws SkerryException {
    long deleted = files.trash().purge(entries.getFirst().namespace(), entries);
    for (TrashedFile entry : deleted == entries.size() ? entries : List.<TrashedFile>of()) {
      try {
        if (entry.parentExists()) {
          purgeVersions(entry.path());
        }
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.ALREADY_EXISTS && !NO_VERSIONS.contains(e.errorCode())) {
          throw e;
        }
      }
    }
    return deleted;
  }

  /// Deletes the versions of a name that is not in use.
  public void purgeVersions(String path) throws SkerryException {
    if (files.exists(path)) {
      throw SkerryException.of(
          ErrorCode.ALREADY_EXISTS, path, "the name is in use again, so its versions are kept");
    }
    long _ = files.versions().purge(path);
  }

  public TrashedFile find(String namespace, long number) throws SkerryException {
    return olderThan("/" + namespace, number + 1)
        .findFirst()
        .filter(file -> file.id() == number)
        .orElseThrow(() ->
            new SkerryException(ErrorCode.NOT_FOUND, "", "This item is no longer in the trash"));
  }

  /// Returns the trash entries at or below a folder whose IDs are lower, newest first.
  public Stream<TrashedFile> olderThan(String folder, long id) throws SkerryException {
    return StreamSupport.stream(files.trash().list(folder, id).spliterator(), false);
  }
}
