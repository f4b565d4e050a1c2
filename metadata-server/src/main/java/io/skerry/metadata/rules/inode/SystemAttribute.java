package io.skerry.metadata.rules.inode;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.InodeExtras;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.mirror.Mirror;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.Name;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Presents an inode's quota and S3 fields as one extended attribute, which only mirror identities
/// can read and write. Mirrors thereby copy and verify these fields with the files. A failover
/// restores them from its recovery point. The value is one line of URL-encoded fields.
public final class SystemAttribute {
  public static final String NAME = "system.skerry";

  private static final int DIRECTORY_FIELDS = 4;
  private static final int MAX_BYTES = 1 << 20;

  private SystemAttribute() {}

  /// Returns whether an inode has any of the fields.
  public static boolean exists(Inode inode) {
    return inode.isDirectory()
        ? !inode.object().equals(ObjectAttributes.NONE)
            || !inode.extras().limits().equals(InodeExtras.Limits.NONE)
        : !inode.object().etag().isEmpty();
  }

  /// Returns the fields that can change while the inode keeps its data version.
  public static List<Object> settings(Inode inode) {
    return List.of(inode.extras().limits(), inode.object().kind(), inode.object().versioning());
  }

  /// Returns the attribute, if the inode has one that the caller may see. A two-way link merges
  /// attributes separately from content, so it could attach an ETag to other data and gets none.
  public static Optional<ExtendedAttribute> read(StateReader state, Caller caller, Inode inode) {
    if (!exists(inode)
        || !(caller.isMirror() || isBeingRestored(state, caller, inode))
        || (!inode.isDirectory()
            && state.forHistory().mirrors(inode.namespace()).stream()
                .anyMatch(it -> it.role() == MirrorConfig.Role.PEER))) {
      return Optional.empty();
    }
    ObjectAttributes object = inode.object();
    List<Object> fields = new ArrayList<>();
    if (inode.isDirectory()) {
      InodeExtras.Limits limits = inode.extras().limits();
      fields.addAll(
          List.of(
              limits.bytes(),
              limits.inodes(),
              object.kind().number(),
              object.versioning().number()));
    } else {
      fields.addAll(List.of(object.etag(), object.checksum()));
      object.parts().forEach(it -> fields.addAll(List.of(it.size(), it.count(), it.checksum())));
    }
    String value =
        fields.stream()
            .map(it -> URLEncoder.encode(it.toString(), StandardCharsets.UTF_8))
            .collect(Collectors.joining(" "));
    return Optional.of(
        new ExtendedAttribute(
            inode.namespace(), inode.id(), NAME, value.getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns the link whose failover the caller may be running.
  static Optional<Mirror> failover(StateReader state, Caller caller, int namespace) {
    return caller.isAdministrator()
        ? state.forHistory().mirrors(namespace).stream()
            .filter(it -> it.role() == MirrorConfig.Role.PROMOTING)
            .findFirst()
        : Optional.empty();
  }

  private static boolean isBeingRestored(StateReader state, Caller caller, Inode inode) {
    return failover(state, caller, inode.namespace())
        .flatMap(it -> it.snapshots().recoveryPoint())
        .flatMap(it ->
            RestorePointLookup.snapshotByName(
                state.forHistory(), inode.namespace(), new Name(it.snapshot())))
        .filter(it -> it.view() == inode.id().view())
        .isPresent();
  }

  /// Returns the inode with the fields of a value. Without one, a directory loses its fields, and a
  /// file keeps them until its data changes. `DirectoryUsage` then adjusts the quota.
  static Inode write(Overlay state, Inode inode, Optional<byte[]> value) throws RejectedException {
    if (value.isEmpty()) {
      return inode.isDirectory() && exists(inode)
          ? withSettings(state, inode, List.of("0", "0", "0", "0"))
          : inode;
    }
    ExtendedAttributes.requireSupportedType(inode);
    try {
      List<String> fields =
          Stream.of(new String(value.get(), StandardCharsets.UTF_8).split(" ", -1))
              .map(it -> URLDecoder.decode(it, StandardCharsets.UTF_8))
              .toList();
      if (value.get().length > MAX_BYTES
          || (inode.isDirectory() ? fields.size() != DIRECTORY_FIELDS : fields.size() % 3 != 2)) {
        throw malformed();
      }
      return inode.isDirectory() ? withSettings(state, inode, fields) : withContent(inode, fields);
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
  }

  private static Inode withSettings(Overlay state, Inode directory, List<String> fields)
      throws RejectedException {
    var limits =
        new InodeExtras.Limits(Long.parseLong(fields.get(0)), Long.parseLong(fields.get(1)));
    if (limits.bytes() < 0
        || limits.inodes() < 0
        || (directory.id().equals(InodeId.ROOT) && !limits.equals(InodeExtras.Limits.NONE))) {
      throw malformed();
    }
    Versioning versioning = Versioning.ofNumber(Integer.parseInt(fields.get(3)));
    if (versioning != directory.object().versioning()) {
      state.next(Counter.Kind.OBJECT_VERSION, directory.namespace());
    }
    return directory
        .withExtras(directory.extras().withLimits(limits))
        .withObject(
            directory
                .object()
                .withKind(DirectoryKind.ofNumber(Integer.parseInt(fields.get(2))))
                .withVersioning(versioning));
  }

  private static Inode withContent(Inode file, List<String> fields) {
    List<ObjectAttributes.PartRun> parts = new ArrayList<>();
    for (int i = 2; i < fields.size(); i += 3) {
      parts.add(
          new ObjectAttributes.PartRun(
              Long.parseLong(fields.get(i)),
              Integer.parseInt(fields.get(i + 1)),
              fields.get(i + 2)));
    }
    return file.withObject(
        ObjectAttributes.ofContent(fields.get(0), fields.get(1), parts)
            .withVersion(file.object().version()));
  }

  private static RejectedException malformed() {
    return RejectedException.invalid("Invalid value for the attribute " + NAME);
  }
}
