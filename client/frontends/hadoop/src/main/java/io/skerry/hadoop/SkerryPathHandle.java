package io.skerry.hadoop;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.apache.hadoop.fs.Options.HandleOpt;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathHandle;

/// A serializable reference to a file, consisting of its path and etag. If the handle allows
/// changes, only the inode part of the etag is compared. If it allows moves, the file can also be
/// found by inode ID.
final class SkerryPathHandle implements PathHandle {
  private static final long serialVersionUID = 1L;

  /// Magic number at the start of the serialized form.
  private static final int MAGIC = 0x534b5032;

  private static final int HEXADECIMAL = 16;

  private final String path;
  private final String etag;
  private final boolean moved;

  private SkerryPathHandle(String path, String etag, boolean moved) {
    this.path = path;
    this.etag = etag;
    this.moved = moved;
  }

  /// @throws IllegalArgumentException if the status does not describe a Skerry file
  static SkerryPathHandle of(FileStatus status, HandleOpt... options) {
    if (!(status instanceof SkerryFileStatus skerryStatus) || !skerryStatus.isFile()) {
      throw new IllegalArgumentException(status + ": not the status of a Skerry file");
    }
    boolean allowChange =
        HandleOpt.getOpt(HandleOpt.Data.class, options)
            .orElse(HandleOpt.changed(false))
            .allowChange();
    boolean moved =
        HandleOpt.getOpt(HandleOpt.Location.class, options)
            .orElse(HandleOpt.moved(false))
            .allowChange();
    String etag = skerryStatus.getEtag();
    return new SkerryPathHandle(
        skerryStatus.getPath().toString(),
        allowChange ? etag.substring(0, etag.indexOf('-') + 1) : etag,
        moved);
  }

  /// Deserializes the output of {@link #bytes}, which may come from another process.
  static SkerryPathHandle of(ByteBuffer bytes) throws InvalidPathHandleException {
    try {
      ByteBuffer in = bytes.duplicate();
      if (in.getInt() == MAGIC) {
        boolean moved = in.get() != 0;
        byte[] etag = new byte[in.get()];
        in.get(etag);
        String path = StandardCharsets.UTF_8.decode(in).toString();
        return new SkerryPathHandle(path, new String(etag, StandardCharsets.US_ASCII), moved);
      }
    } catch (RuntimeException e) {
      throw new InvalidPathHandleException("not a Skerry path handle: " + e);
    }
    throw new InvalidPathHandleException("not a Skerry path handle");
  }

  Path path() {
    return new Path(path);
  }

  /// Returns the inode ID if the handle allows the file to have moved.
  OptionalLong inode() {
    return moved
        ? OptionalLong.of(Long.parseLong(etag.substring(0, etag.indexOf('-')), HEXADECIMAL))
        : OptionalLong.empty();
  }

  /// Returns whether a file with this etag satisfies the handle.
  boolean matches(String actualEtag) {
    return etag.endsWith("-") ? actualEtag.startsWith(etag) : actualEtag.equals(etag);
  }

  @Override
  public ByteBuffer bytes() {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    byte[] tag = etag.getBytes(StandardCharsets.US_ASCII);
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + 2 + tag.length + name.length);
    return bytes
        .putInt(MAGIC)
        .put((byte) (moved ? 1 : 0))
        .put((byte) tag.length)
        .put(tag)
        .put(name)
        .flip();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SkerryPathHandle handle
        && handle.path.equals(path)
        && handle.etag.equals(etag)
        && handle.moved == moved;
  }

  @Override
  public int hashCode() {
    return Objects.hash(path, etag);
  }

  @Override
  public String toString() {
    return path + " with etag " + etag;
  }
}
