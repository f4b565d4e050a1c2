package io.skerry.metadata.rules.object;

import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.ObjectAttributes;
import io.skerry.metadata.model.file.ObjectAttributes.DirectoryKind;
import io.skerry.metadata.model.file.ObjectAttributes.Versioning;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.object.ObjectMetadata;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.ContentReplacement;
import io.skerry.metadata.rules.inode.Dentries;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.inode.ImplicitDirectories;
import io.skerry.metadata.rules.inode.Inodes;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.BoundLinks;
import io.skerry.metadata.rules.version.VersionRecorder;
import io.skerry.metadata.rules.version.VersionedDirectories;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/// Creates and replaces objects.
public record ObjectWriter(Overlay state, Caller caller, long nowNanos) {
  /// Makes an unlinked file the object, creating its directories. An existing file keeps its owner,
  /// and its mode and ACL unless the data has [PendingRestrictions].
  ///
  /// @param content the ETag, checksum and part sizes
  public WrittenObject publish(
      ObjectPath path, Inode data, ObjectAttributes content, ObjectMetadata metadata)
      throws RejectedException {
    int namespace = data.namespace();
    if (FileKeys.isDestroyed(state, namespace, data.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    Versioning versioning = path.versioning();
    if (versioning == Versioning.SUSPENDED) {
      new ObjectRemoval(state, caller, nowNanos).removeNullVersion(path);
    }
    Optional<Inode> existing = path.object();
    Inode file =
        new PendingRestrictions(state, caller)
            .of(data)
            .applyTo(
                state,
                caller,
                existing.isPresent() ? replace(path, existing.get(), data) : link(path, data));
    ObjectVersion version = VersionedDirectories.next(state, namespace, versioning);
    Inode written =
        setMetadata(
                file.withContent(state.versionFloor(file), data.size(), nowNanos, nowNanos),
                metadata)
            .withObject(content.withVersion(version));
    state.put(written);
    return WrittenObject.of(written);
  }

  private Inode replace(ObjectPath path, Inode file, Inode data) throws RejectedException {
    if (file.size() == 0 && file.object().etag().isEmpty()) {
      // Other content is kept like that of any overwritten file.
      new VersionRecorder(state, file.namespace(), nowNanos)
          .keepRemoved(file, VersionName.of(path.entry().orElseThrow()));
    }
    return BoundLinks.ended(new ContentReplacement(state, nowNanos).replace(file, data))
        .withOwnership(Permissions.afterWrite(caller, file.ownership()));
  }

  /// Gives an unlinked file the key's name and the permissions of a new file there.
  ///
  /// @return the file, which the caller must store
  Inode link(ObjectPath path, Inode data) throws RejectedException {
    Optional<Inode> invisible = path.inode(FileType.DIRECTORY);
    if (invisible.isPresent()) {
      new Trash(state, nowNanos).remove(caller, path.entry().orElseThrow(), invisible.get());
    }
    Inode directory = createParents(path);
    Inode file =
        new Inodes(state, nowNanos)
            .inherit(
                caller,
                directory,
                data.withLinks(1).withExtras(data.extras().withQuota(directory.extras().quota())),
                ImplicitDirectories.mode(directory, 0666));
    new Dentries(state, nowNanos).add(directory, path.name(), file);
    return new Offers(state, caller).offered(file, directory.id());
  }

  /// Returns the directory of the key's last name.
  Inode createParents(ObjectPath path) throws RejectedException {
    return new ImplicitDirectories(state, caller, nowNanos)
        .create(path.parent(), path.missingNames());
  }

  /// Makes the directory of a key that ends in `/` an object, creating it if necessary.
  public WrittenObject putMarker(ObjectPath path, ObjectMetadata metadata)
      throws RejectedException {
    Inode directory;
    Optional<Inode> existing = path.inode(FileType.DIRECTORY);
    if (existing.isPresent()) {
      directory = existing.get();
      new PathWalk(state, caller).requireRole(directory, NamespaceRole.WRITER);
      ExtendedAttributes.requireChangeable(state, caller, directory);
    } else {
      path.requireCreatable();
      directory =
          new ImplicitDirectories(state, caller, nowNanos)
              .create(createParents(path), List.of(path.name()));
    }
    Inode marker =
        setMetadata(directory, metadata)
            .withObject(directory.object().withKind(DirectoryKind.MARKER))
            .withCtime(nowNanos);
    state.put(marker);
    return WrittenObject.of(marker);
  }

  /// Stores an object's metadata and returns the updated inode, which the caller must store.
  Inode setMetadata(Inode inode, ObjectMetadata metadata) throws RejectedException {
    Inode withHeaders = setAttribute(inode, ObjectMetadata.HEADERS_ATTRIBUTE, metadata.headers());
    return setAttribute(withHeaders, ObjectMetadata.TAGS_ATTRIBUTE, metadata.tags());
  }

  /// Like [#setMetadata], for one extended attribute. An empty value removes it.
  public Inode setAttribute(Inode inode, String name, String value) throws RejectedException {
    if (!value.isEmpty()) {
      byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
      ExtendedAttributes.requireValid(name, bytes);
      return ExtendedAttributes.put(
          state, inode, new ExtendedAttribute(inode.namespace(), inode.id(), name, bytes));
    }
    long used = inode.extras().attributeBytes();
    Optional<ExtendedAttribute> old =
        used == 0
            ? Optional.empty()
            : state.get(ExtendedAttribute.key(inode.namespace(), inode.id(), name));
    if (old.isEmpty()) {
      return inode;
    }
    state.delete(old.get().key());
    return inode.withExtras(
        inode.extras().withAttributeBytes(used - ExtendedAttributes.bytes(old.get())));
  }
}
