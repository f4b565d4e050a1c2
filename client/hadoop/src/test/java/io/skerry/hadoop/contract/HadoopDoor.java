package io.skerry.hadoop.contract;

import io.skerry.testkit.contract.AclAdapter;
import io.skerry.testkit.contract.AdapterException;
import io.skerry.testkit.contract.AdapterException.Reason;
import io.skerry.testkit.contract.AttributeAdapter;
import io.skerry.testkit.contract.FileSystemAdapter;
import io.skerry.testkit.contract.LinkAdapter;
import io.skerry.testkit.contract.OpenFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.ClusterStorageCapacityExceededException;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.XAttrSetFlag;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;

/// A file system of Hadoop as a door, by what programs find in its interface. {@link Beyond} has
/// what they do not find.
///
/// @param context renames in one step and says why not, as the file system alone does not
record HadoopDoor(FileSystem files, FileContext context, Path root)
    implements FileSystemAdapter, LinkAdapter, AttributeAdapter {
  private static final int MODE = 0777;

  /// What failures say whose class means several things.
  private static final Map<String, Reason> WORDS =
      Map.of(
          "Not a directory", Reason.NOT_A_DIRECTORY,
          "Is a directory", Reason.IS_A_DIRECTORY,
          "symbolic links", Reason.LINK_LOOP,
          "is no symbolic link", Reason.NOT_A_LINK,
          "File name too long", Reason.NAME_TOO_LONG,
          "Invalid argument", Reason.INVALID,
          "a name is not valid", Reason.INVALID,
          "Operation not permitted", Reason.NOT_PERMITTED,
          "No data available", Reason.NO_DATA,
          " are apart", Reason.OTHER_NAMESPACE);

  /// The same file system, from another directory on.
  HadoopDoor in(Path directory) {
    return new HadoopDoor(files, context, directory);
  }

  /// Of parts, since names may hold what Hadoop would parse.
  Path at(String path) {
    String below = root.toUri().getPath() + (path.isEmpty() ? "" : "/" + path);
    String text = path.startsWith("/") ? path : below;
    return new Path(files.getUri().getScheme(), files.getUri().getAuthority(), text);
  }

  interface Call<T> {
    T run() throws IOException;
  }

  static <T> T call(Call<T> call) throws AdapterException {
    try {
      return call.run();
    } catch (AdapterException e) {
      throw e;
    } catch (IOException e) {
      throw new AdapterException(trouble(e), e);
    }
  }

  interface Action {
    void run() throws IOException;
  }

  static void doing(Action action) throws AdapterException {
    try {
      action.run();
    } catch (AdapterException e) {
      throw e;
    } catch (IOException e) {
      throw new AdapterException(trouble(e), e);
    }
  }

  private static Reason trouble(IOException failure) {
    if (failure instanceof ParentNotDirectoryException) {
      return Reason.NOT_A_DIRECTORY;
    }
    if (failure instanceof PathIsNotEmptyDirectoryException) {
      return Reason.NOT_EMPTY;
    }
    String message = String.valueOf(failure.getMessage());
    return WORDS.entrySet().stream()
        .filter(word -> message.contains(word.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(() -> byClass(failure));
  }

  private static Reason byClass(IOException failure) {
    if (failure instanceof FileNotFoundException) {
      return Reason.MISSING;
    }
    if (failure instanceof FileAlreadyExistsException) {
      return Reason.EXISTS;
    }
    if (failure instanceof ClusterStorageCapacityExceededException) {
      return Reason.OVER_QUOTA;
    }
    return failure instanceof AccessControlException ? Reason.DENIED : Reason.OTHER;
  }

  private static AdapterException refusal(Reason trouble, String path) {
    return new AdapterException(trouble, new IOException(path));
  }

  @Override
  public OpenFile open(String path, Mode mode) throws AdapterException {
    Path file = at(path);
    return switch (mode) {
      case READ -> call(() -> new Reading(files.open(file), files.getFileStatus(file).getLen()));
      case UPDATE -> append(file, mode);
      case CREATE_NEW, REPLACE -> create(file, mode);
      case CREATE, APPEND -> {
        // Hadoop appends to what is there only.
        if (!found(file)) {
          create(file, Mode.CREATE_NEW).close();
        }
        yield append(file, mode);
      }
    };
  }

  private OpenFile append(Path file, Mode mode) throws AdapterException {
    return new Writing(call(() -> files.appendFile(file).build()), mode == Mode.APPEND);
  }

  private OpenFile create(Path file, Mode mode) throws AdapterException {
    boolean overwrite = mode == Mode.REPLACE;
    return new Writing(
        call(() -> files.createFile(file).overwrite(overwrite).build()), /* appends= */ false);
  }

  private boolean found(Path file) throws AdapterException {
    return call(() -> files.exists(file));
  }

  private interface Unlocked extends OpenFile {
    @Override
    default Optional<Lock> tryLock(long position, long length, boolean shared) {
      throw Beyond.LOCKS.reached();
    }

    @Override
    default Lock lock() {
      throw Beyond.LOCKS.reached();
    }
  }

  private record Reading(FSDataInputStream in, long size) implements Unlocked {
    @Override
    public byte[] read(long position, int length) throws AdapterException {
      byte[] bytes = new byte[(int) Math.max(0, Math.min(length, size - position))];
      doing(() -> in.readFully(position, bytes));
      return bytes;
    }

    @Override
    public void write(long position, byte[] bytes) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void truncate(long size) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {}

    @Override
    public void close() throws AdapterException {
      doing(in::close);
    }
  }

  private record Writing(FSDataOutputStream out, boolean appends) implements Unlocked {
    @Override
    public byte[] read(long position, int length) {
      throw Beyond.WRITING_ANYWHERE.reached();
    }

    @Override
    public void write(long position, byte[] bytes) throws AdapterException {
      if (!appends && position != out.getPos()) {
        throw Beyond.WRITING_ANYWHERE.reached();
      }
      doing(() -> out.write(bytes));
    }

    @Override
    public long size() {
      return out.getPos();
    }

    @Override
    public void truncate(long size) {
      throw Beyond.WRITING_ANYWHERE.reached();
    }

    @Override
    public void sync() throws AdapterException {
      doing(out::hsync);
    }

    @Override
    public void close() throws AdapterException {
      doing(out::close);
    }
  }

  /// Hadoop makes the parents, too, and is content with a directory that is there.
  @Override
  public void makeDirectory(String path) throws AdapterException {
    Path directory = at(path);
    doing(() -> files.getFileStatus(directory.getParent()));
    if (found(directory)) {
      throw refusal(Reason.EXISTS, path);
    }
    doing(() -> files.mkdirs(directory));
  }

  /// Hadoop lists a file as itself.
  @Override
  public List<String> list(String path) throws AdapterException {
    Path directory = at(path);
    FileStatus[] entries = call(() -> files.listStatus(directory));
    if (entries.length == 1 && entries[0].getPath().equals(directory)) {
      throw refusal(Reason.NOT_A_DIRECTORY, path);
    }
    return Arrays.stream(entries).map(entry -> entry.getPath().getName()).toList();
  }

  @Override
  public void delete(String path) throws AdapterException {
    if (!call(() -> files.delete(at(path), false))) {
      throw refusal(Reason.MISSING, path);
    }
  }

  @Override
  public void rename(String source, String target, boolean replace) throws AdapterException {
    if (source.equals(target)) {
      throw Beyond.RENAMING_TO_ITSELF.reached();
    }
    Options.Rename how = replace ? Options.Rename.OVERWRITE : Options.Rename.NONE;
    doing(() -> context.rename(at(source), at(target), how));
  }

  @Override
  public void renameAtomically(String source, String target) throws AdapterException {
    rename(source, target, /* replace= */ true);
  }

  @Override
  public void copy(String source, String target, boolean replace) throws AdapterException {
    doing(
        () -> {
          FileStatus original = files.getFileStatus(at(source));
          try (FSDataInputStream in = files.open(at(source));
              FSDataOutputStream out = files.createFile(at(target)).overwrite(replace).build()) {
            in.transferTo(out);
          }
          files.setPermission(at(target), original.getPermission());
        });
  }

  @Override
  public LinkAdapter links() {
    return this;
  }

  @Override
  public AttributeAdapter attributes() {
    return this;
  }

  @Override
  public AclAdapter acls() {
    return new HadoopAcls(this);
  }

  @Override
  public void createSymbolic(String link, String target) throws AdapterException {
    doing(() -> files.createSymlink(new Path(target), at(link), false));
  }

  @Override
  public String target(String link) throws AdapterException {
    return call(() -> files.getLinkTarget(at(link)).toUri().getPath());
  }

  @Override
  public void createHard(String link, String existing) {
    throw Beyond.HARD_LINKS.reached();
  }

  @Override
  public Status status(String path, boolean follow) throws AdapterException {
    Path file = at(path);
    FileStatus found =
        call(() -> follow ? files.getFileStatus(file) : files.getFileLinkStatus(file));
    Kind kind = found.isSymlink() ? Kind.LINK : found.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
    return new Status(
        kind,
        found.getLen(),
        found.getPermission().toShort() & MODE,
        /* links= */ 1,
        Instant.ofEpochMilli(found.getModificationTime()));
  }

  @Override
  public void setMode(String path, int mode) throws AdapterException {
    doing(() -> files.setPermission(at(path), new FsPermission((short) mode)));
  }

  @Override
  public String owner(String path) throws AdapterException {
    return call(() -> files.getFileStatus(at(path)).getOwner());
  }

  @Override
  public void setOwner(String path, String owner) throws AdapterException {
    doing(() -> files.setOwner(at(path), owner, null));
  }

  @Override
  public void setModified(String path, Instant time) throws AdapterException {
    doing(() -> files.setTimes(at(path), time.toEpochMilli(), -1));
  }

  @Override
  public List<String> names(String path) throws AdapterException {
    return call(() -> files.listXAttrs(at(path))).stream()
        .map(name -> name.substring("user.".length()))
        .toList();
  }

  @Override
  public byte[] get(String path, String name) throws AdapterException {
    return call(() -> files.getXAttr(at(path), "user." + name));
  }

  @Override
  public void set(String path, String name, byte[] value) throws AdapterException {
    EnumSet<XAttrSetFlag> any = EnumSet.allOf(XAttrSetFlag.class);
    doing(() -> files.setXAttr(at(path), "user." + name, value, any));
  }

  @Override
  public void remove(String path, String name) throws AdapterException {
    doing(() -> files.removeXAttr(at(path), "user." + name));
  }
}
