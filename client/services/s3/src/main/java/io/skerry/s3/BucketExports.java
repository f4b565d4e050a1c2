package io.skerry.s3;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Publishes existing directories as buckets, with a user's own permissions. An export is a
/// symbolic link in the root of [Gateway#NAMESPACE]. It grants no access: each request is checked
/// against the directory, which it follows when that is moved. Thread-safe.
public final class BucketExports {
  private static final String ROOT = "/" + Gateway.NAMESPACE;

  private static final int SEARCH_PERMISSION = 1;

  private final Skerry skerry;
  private final FileSystem files;

  public BucketExports(Skerry skerry) {
    this.skerry = skerry;
    this.files = skerry.files();
  }

  /// Makes a directory a bucket. Succeeds if it already is one under this name. Replaces the
  /// caller's export of a directory that is gone.
  ///
  /// @throws SkerryException INVALID_ARGUMENT for a name that S3 does not allow; NOT_A_DIRECTORY;
  ///   ALREADY_EXISTS if another directory has the name, or another user had it
  public Gateway.Entry export(String directory, String bucket) throws SkerryException {
    String link = link(bucket);
    String target = files.realPath(directory);
    if (target.equals("/") || target.equals(ROOT)) {
      throw SkerryException.of(
          ErrorCode.INVALID_ARGUMENT, directory, "cannot be a bucket; choose a directory below it");
    }
    if (!files.stat(target).isDirectory()) {
      throw SkerryException.of(ErrorCode.NOT_A_DIRECTORY, directory);
    }
    files.access(target, SEARCH_PERMISSION);
    Scopes.keep(files, target);
    if (!files.exists(ROOT)) {
      skerry.cluster().credentials().prepareBuckets();
    }
    Optional<Gateway.Entry> existing = resolve(link);
    if (existing.filter(it -> !it.dangling() && it.directory().equals(target)).isPresent()) {
      return existing.get();
    }
    try {
      if (existing.filter(Gateway.Entry::dangling).isPresent()) {
        files.delete(link);
      }
      FileStatus created = files.createSymbolicLink(link, target);
      return resolve(link).orElse(entry(created));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.ALREADY_EXISTS
          && (existing.isEmpty() || e.errorCode() != ErrorCode.NOT_PERMITTED)) {
        throw e;
      }
      String holder = existing.map(it -> "user " + it.owner() + " has").orElse("another user had");
      throw SkerryException.of(
          ErrorCode.ALREADY_EXISTS, bucket, holder + " a bucket with this name; choose another", e);
    }
  }

  private Optional<Gateway.Entry> resolve(String link) throws SkerryException {
    return files.extension(Gateway.Resolver.class).resolve(link);
  }

  /// Removes an export and keeps its files. Only its owner or an administrator may. The name stays
  /// with the owner.
  ///
  /// @return the former bucket
  /// @throws SkerryException NOT_FOUND; IS_A_DIRECTORY if the bucket was created through S3
  public Gateway.Entry unexport(String bucket) throws SkerryException {
    String link = link(bucket);
    if (!files.exists(link)) {
      throw SkerryException.of(ErrorCode.NOT_FOUND, bucket, "no such bucket");
    }
    Gateway.Entry entry = resolve(link).orElse(entry(files.stat(link)));
    if (!entry.exported()) {
      throw SkerryException.of(
          ErrorCode.IS_A_DIRECTORY,
          bucket,
          "not an export; to delete this bucket and its files, run: "
              + ShellCommand.of("skerry rm -r %s", link));
    }
    files.delete(link);
    return entry;
  }

  /// Returns all buckets in name order, including those that the user cannot open.
  public List<Gateway.Entry> list() throws SkerryException {
    if (!files.exists(ROOT)) {
      return List.of();
    }
    List<Gateway.Entry> buckets = new ArrayList<>();
    for (FileStatus it : files.list(ROOT)) {
      if (it.isDirectory() && BucketNames.isValid(it.name())) {
        buckets.add(entry(it));
      } else if (it.isSymbolicLink() && BucketNames.isValid(it.name())) {
        buckets.add(resolve(it.path()).orElse(entry(it)));
      }
    }
    return List.copyOf(buckets);
  }

  private static String link(String bucket) throws SkerryException {
    if (!BucketNames.isValid(bucket)) {
      throw SkerryException.of(ErrorCode.INVALID_ARGUMENT, bucket, BucketNames.RULE);
    }
    return ROOT + '/' + bucket;
  }

  private static Gateway.Entry entry(FileStatus status) {
    return new Gateway.Entry(
        status.name(),
        status.linkTarget().orElse(ROOT + '/' + status.name()),
        status.isSymbolicLink(),
        status.owner(),
        status.mtime());
  }
}
