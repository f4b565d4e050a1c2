package io.skerry.client;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What stands beside files: extended attributes and access control lists. Symbolic links are
/// followed.
///
/// Names of attributes begin with "user." and have at most 255 bytes, values at most 64 KiB, all of
/// a file together 128 KiB, each counting its name, its value and 64 bytes.
public interface FileAttributes {
  /// What setting an attribute does about one that is there.
  enum Existing {
    ANY,
    MUST_NOT_EXIST,
    MUST_EXIST
  }

  /// Names of all extended attributes, in byte order.
  List<String> list(String path) throws SkerryException;

  /// The value of one; fails with NO_DATA if it is not there.
  byte[] get(String path, String name) throws SkerryException;

  /// All by their names, in byte order. Each takes a call; what goes meanwhile is left out.
  default Map<String, byte[]> all(String path) throws SkerryException {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (String name : list(path)) {
      try {
        values.put(name, get(path, name));
      } catch (SkerryException e) {
        if (e.errorCode() != ErrorCode.NO_DATA) {
          throw e;
        }
      }
    }
    return values;
  }

  void set(String path, String name, byte[] value, Existing existing) throws SkerryException;

  void remove(String path, String name) throws SkerryException;

  FileAcls acl(String path) throws SkerryException;

  /// Permission bits for a copy that gets no access list: {@link FileAcls#modeAlone}. Asks the
  /// service only if the file has a list.
  default int modeAlone(FileStatus file) throws SkerryException {
    return file.hasAcl() ? acl(file.path()).modeAlone() : file.mode();
  }

  /// Replaces who may do what. An empty list removes the named entries and leaves the permission
  /// bits as they are.
  void setAcl(String path, List<AclEntry> entries) throws SkerryException;

  /// Replaces what new entries of a directory start with; an empty list removes it.
  void setDefaultAcl(String path, List<AclEntry> entries) throws SkerryException;
}
