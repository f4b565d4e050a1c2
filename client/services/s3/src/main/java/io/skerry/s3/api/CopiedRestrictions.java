package io.skerry.s3.api;

import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Restrictions;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.OpenObject;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Finds what the copy of an object must withhold. S3 renames a directory by copying each file, so
/// the restrictions of the directories that the copy leaves count too.
///
/// @param bucket the source's bucket directory
/// @param targetBucket the copy's bucket directory
/// @param target the absolute path of the copy
record CopiedRestrictions(FileSystem files, String bucket, String targetBucket, String target) {
  private static final Set<ErrorCode> REFUSALS =
      EnumSet.of(ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED);

  /// Returns the restrictions of the copy, and creates the directories of its key that take the
  /// place of private ones. An earlier version is also as restricted as the current one.
  Restrictions prepare(String key, OpenObject source) throws SkerryException {
    FileStatus file = source.content().orElseThrow().status();
    String path = bucket + '/' + key;
    Restrictions result = files.attributes().restrictions(file);
    if (!source.head().status().latest()) {
      result = result.and(at(path, Restrictions.NONE));
    }
    List<Integer> hidden = new ArrayList<>();
    int top = target.startsWith(bucket + '/') ? bucket.length() : outermostShare();
    for (String directory = parent(path);
        directory.length() > top && !target.startsWith(directory + '/');
        directory = parent(directory)) {
      Restrictions own = at(directory, Restrictions.PRIVATE);
      result = result.and(own);
      String below = path.substring(directory.length());
      if (own.isPrivate() && target.endsWith(below)) {
        hidden.add(target.length() - below.length());
      }
    }
    createDirectories(hidden);
    return result;
  }

  /// Creates the missing directories of the copy, down to the last private one. Otherwise members
  /// would see the names in a renamed private directory.
  ///
  /// @param hidden the lengths of the paths that must be private
  private void createDirectories(List<Integer> hidden) throws SkerryException {
    int last = hidden.stream().reduce(0, Math::max);
    for (int end = target.indexOf('/', targetBucket.length() + 1);
        end > 0 && end <= last;
        end = target.indexOf('/', end + 1)) {
      String directory = target.substring(0, end);
      try {
        files.createDirectory(directory, hidden.contains(end) ? 0700 : 0777, 022);
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.ALREADY_EXISTS) {
          throw e;
        } else if (!files.stat(directory).isDirectory()) {
          return; // The copy fails, because a key follows no symbolic link.
        }
      }
    }
  }

  /// Returns the length of the path below which directories count. Most buckets are private, which
  /// withholds them from nobody unless they are in a shared directory.
  private int outermostShare() throws SkerryException {
    try {
      return files.shares().covering(bucket).stream()
          .flatMap(it -> it.path().stream())
          .mapToInt(String::length)
          .reduce(bucket.length(), Math::min);
    } catch (SkerryException e) {
      if (!REFUSALS.contains(e.errorCode())) {
        throw e;
      }
      return bucket.length();
    }
  }

  private Restrictions at(String path, Restrictions ifUnknown) throws SkerryException {
    try {
      return files.attributes().restrictions(files.stat(path));
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND && !REFUSALS.contains(e.errorCode())) {
        throw e;
      }
      return ifUnknown;
    }
  }

  private static String parent(String path) {
    return path.substring(0, path.lastIndexOf('/'));
  }
}
