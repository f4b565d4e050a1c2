package io.skerry.hadoop;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.MultipartUploaderBuilder;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.AclEntry;
import org.apache.hadoop.fs.permission.AclStatus;
import org.apache.hadoop.fs.permission.FsAction;
import org.jspecify.annotations.Nullable;

/// Adapts {@link SkerryFileSystem} to `FileContext`. Configured through
/// `fs.AbstractFileSystem.skerry.impl`.
public final class SkerryFs extends DelegateToFileSystem {
  /// Invoked reflectively by Hadoop.
  public SkerryFs(URI uri, Configuration configuration) throws IOException, URISyntaxException {
    super(
        uri,
        SharedFileSystems.of(uri, configuration),
        configuration,
        Settings.SCHEME,
        // SkerryFileSystem validates the authority, which names a cluster and needs no port.
        /* authorityRequired= */ false);
  }

  /// Renames atomically; Hadoop's default implementation deletes the target first.
  @Override
  public void renameInternal(Path source, Path target, boolean overwrite) throws IOException {
    checkPath(source);
    checkPath(target);
    ((SkerryFileSystem) fsImpl).renameOrFail(source, target, overwrite);
  }

  // DelegateToFileSystem does not forward the following methods.

  @Override
  public RemoteIterator<LocatedFileStatus> listLocatedStatus(Path path) throws IOException {
    checkPath(path);
    return fsImpl.listLocatedStatus(path);
  }

  @Override
  public void access(Path path, FsAction action) throws IOException {
    fsImpl.access(path, action);
  }

  @Override
  @SuppressWarnings("rawtypes")
  public MultipartUploaderBuilder createMultipartUploader(Path path) throws IOException {
    return fsImpl.createMultipartUploader(path);
  }

  @Override
  public void modifyAclEntries(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.modifyAclEntries(path, entries);
  }

  @Override
  public void removeAclEntries(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.removeAclEntries(path, entries);
  }

  @Override
  public void removeDefaultAcl(Path path) throws IOException {
    fsImpl.removeDefaultAcl(path);
  }

  @Override
  public void removeAcl(Path path) throws IOException {
    fsImpl.removeAcl(path);
  }

  @Override
  public void setAcl(Path path, List<AclEntry> entries) throws IOException {
    fsImpl.setAcl(path, entries);
  }

  @Override
  public AclStatus getAclStatus(Path path) throws IOException {
    return fsImpl.getAclStatus(path);
  }

  @Override
  public void setXAttr(Path path, String name, byte[] value, EnumSet<XAttrSetFlag> flags)
      throws IOException {
    fsImpl.setXAttr(path, name, value, flags);
  }

  @Override
  public byte[] getXAttr(Path path, String name) throws IOException {
    return fsImpl.getXAttr(path, name);
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path) throws IOException {
    return fsImpl.getXAttrs(path);
  }

  @Override
  public Map<String, byte[]> getXAttrs(Path path, List<String> names) throws IOException {
    return fsImpl.getXAttrs(path, names);
  }

  @Override
  public List<String> listXAttrs(Path path) throws IOException {
    return fsImpl.listXAttrs(path);
  }

  @Override
  public void removeXAttr(Path path, String name) throws IOException {
    fsImpl.removeXAttr(path, name);
  }

  @Override
  public Path createSnapshot(Path path, @Nullable String name) throws IOException {
    return fsImpl.createSnapshot(path, name);
  }

  @Override
  public void renameSnapshot(Path path, String name, String newName) throws IOException {
    fsImpl.renameSnapshot(path, name, newName);
  }

  @Override
  public void deleteSnapshot(Path path, String name) throws IOException {
    fsImpl.deleteSnapshot(path, name);
  }
}
