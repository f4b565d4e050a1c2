package io.skerry.client.spi;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.path.RemotePath;
import io.skerry.client.s3.Bucket;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.TokenScope;
import java.util.Set;

/// Computes the scope of a new credential.
public final class Scopes {
  private static final Set<ErrorCode> REFUSALS =
      Set.of(
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.ROLE_REFUSED,
          ErrorCode.READ_ONLY,
          ErrorCode.STALE);

  private Scopes() {}

  /// Returns the scope that is limited to a directory. It follows the directory when that is moved.
  ///
  /// @param path a directory, a symbolic link to one, or `/` for all namespaces
  /// @throws SkerryException NOT_FOUND; NOT_A_DIRECTORY
  public static TokenScope of(FileSystem files, String path, boolean readOnly)
      throws SkerryException {
    RemotePath parsed = RemotePath.parse(path);
    if (parsed.isClusterRoot()) {
      return new TokenScope(readOnly, "");
    }
    // An exported bucket links to another namespace, where servers do not follow.
    boolean bucket = parsed.namespace().equals(BucketNamespace.NAME) && parsed.names().size() == 1;
    String target =
        bucket && files.stat(path, LinkPolicy.NO_FOLLOW).isSymbolicLink()
            ? files
                .extension(Gateway.Resolver.class)
                .resolve("/" + BucketNamespace.NAME + "/" + parsed.names().get(0))
                .filter(it -> !it.dangling())
                .orElseThrow(() -> SkerryException.of(ErrorCode.NOT_A_DIRECTORY, path))
                .directory()
            : path;
    FileStatus status = files.stat(target);
    if (status.type() != FileType.DIRECTORY) {
      throw new SkerryException(ErrorCode.NOT_A_DIRECTORY, path, path + ": Not a directory");
    }
    keep(files, target);
    String namespace = RemotePath.parse(target).namespace();
    return status.inode() == InodeId.ROOT.value()
        ? new TokenScope(readOnly, namespace)
        : new TokenScope(readOnly, namespace, status.inode(), abbreviate(target));
  }

  private static String abbreviate(String path) {
    return path.replaceFirst("(?s)^.{4,}(.{500})$", "...$1");
  }

  /// Keeps a directory from being deleted with its last S3 object, if the caller may change it. A
  /// credential or an export would end with it.
  public static void keep(FileSystem files, String directory) throws SkerryException {
    try {
      files.extension(Bucket.Source.class).at(directory).keepDirectory();
    } catch (SkerryException e) {
      // A user who cannot change the directory cannot prevent its deletion either.
      if (!REFUSALS.contains(e.errorCode())) {
        throw e;
      }
    }
  }
}
