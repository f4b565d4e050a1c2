package io.skerry.client;

import static io.skerry.proto.annotation.Route.EACH_CHANGE;
import static io.skerry.proto.annotation.Route.NAMESPACE;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.annotation.Routed;
import io.skerry.proto.types.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Extended attributes and POSIX ACLs. Thread-safe. All methods except [#setAll] follow symbolic
/// links, and all may fail with the errors listed in [FileSystem].
///
/// Attribute names start with `user.` and are limited to 255 bytes, values to 64 KiB. The
/// attributes of one file may total 128 KiB, counting name, value and 64 bytes of overhead for
/// each.
public interface FileAttributes {
  /// Precondition for [#set], like the flags of `setxattr(2)`.
  enum SetMode {
    ANY,
    MUST_NOT_EXIST,
    MUST_EXIST
  }

  /// Returns the names of all extended attributes, in byte order.
  @Routed(NAMESPACE)
  List<String> list(String path) throws SkerryException;

  /// Returns the value of an extended attribute.
  ///
  /// @throws SkerryException NO_DATA if the attribute does not exist
  @Routed(NAMESPACE)
  byte[] get(String path, String name) throws SkerryException;

  /// Returns all extended attributes, in byte order of their names. Takes one request per attribute
  /// and omits those that are removed concurrently.
  default Map<String, byte[]> getAll(String path) throws SkerryException {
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

  /// Sets an extended attribute. Fails with ALREADY_EXISTS or NO_DATA if `mode` is not satisfied.
  @Routed(NAMESPACE)
  void set(String path, String name, byte[] value, SetMode mode) throws SkerryException;

  /// Removes an extended attribute. Fails with NO_DATA if it does not exist.
  @Routed(NAMESPACE)
  void remove(String path, String name) throws SkerryException;

  /// Returns the access ACL and the default ACL.
  @Routed(NAMESPACE)
  FileAcls acl(String path) throws SkerryException;

  /// Returns the default ACL of a directory, if it has one.
  default Optional<DefaultAcl> defaultAcl(String directory) throws SkerryException {
    return Optional.of(acl(directory).defaults()).filter(it -> !it.isEmpty()).map(DefaultAcl::new);
  }

  /// Returns [FileAcls#modeWithoutAcl] for a file. Sends a request only if the file has an ACL.
  default int modeWithoutAcl(FileStatus file) throws SkerryException {
    return file.hasAcl() ? acl(file.path()).modeWithoutAcl() : file.mode();
  }

  /// Returns what a copy of a file must withhold. Sends a request only if the file has an ACL.
  default Restrictions restrictions(FileStatus file) throws SkerryException {
    return Restrictions.of(
        file.isPrivate(), file.mode(), file.hasAcl() ? acl(file.path()).access() : List.of());
  }

  /// Replaces the access ACL.
  ///
  /// @param entries the new ACL; empty removes the named entries and leaves the mode bits unchanged
  /// @throws SkerryException INVALID_ARGUMENT if the ACL is malformed; NOT_PERMITTED unless the
  ///   caller is the owner or an administrator
  @Routed(NAMESPACE)
  void setAcl(String path, List<AclEntry> entries) throws SkerryException;

  /// Replaces the default ACL that new entries of a directory inherit. Fails like [#setAcl].
  ///
  /// @param entries the new ACL; empty removes it
  @Routed(NAMESPACE)
  void setDefaultAcl(String path, List<AclEntry> entries) throws SkerryException;

  /// Applies exact attributes to existing files in order, hundreds per request. Each change is
  /// atomic and fails alone. A symbolic link in the last component is not followed.
  ///
  /// @param changes pairs of a path and its attributes
  /// @return for each change, in input order, its failure or empty on success
  @Routed(EACH_CHANGE)
  List<Optional<SkerryException>> setAll(List<Map.Entry<String, EntryAttributes>> changes);
}
