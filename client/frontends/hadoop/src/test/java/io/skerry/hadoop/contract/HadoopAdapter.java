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

/// Adapts a Hadoop file system to the shared contract using only the public Hadoop API. See {@link
/// UnsupportedFeature} for the gaps.
///
/// @param context used for rename because, unlike `FileSystem`, it replaces atomically and reports
///   the cause of a failure
record HadoopAdapter(FileSystem files, FileContext context, Path root)
    implements FileSystemAdapter, LinkAdapter, AttributeAdapter {
  private static final int MODE_MASK = 0777;

  /// Message fragments that classify exceptions whose type is ambiguous.
  private static final Map<String, Reason> REASON_BY_MESSAGE =
      Map.of(
          "Not a directory", Reason.NOT_A_DIRECTORY,
          "Is a directory", Reason.IS_A_DIRECTORY,
          "symbolic links", Reason.LINK_LOOP,
          "not a symbolic link", Reason.NOT_A_LINK,
          "File name too long", Reason.NAME_TOO_LONG,
          "Invalid argument", Reason.INVALID,
          "a name is not valid", Reason.INVALID,
          "Operation not permitted", Reason.NOT_PERMITTED,
          "No data available", Reason.NO_DATA,
          "are in different namespaces", Reason.OTHER_NAMESPACE);

  /// Returns an adapter for the same file system with a different root directory.
  HadoopAdapter withRoot(Path directory) {
    return new HadoopAdapter(files, context, directory);
  }

  /// Builds the path from components, because names may contain URI syntax characters.
  Path resolve(String path) {
    String resolved = root.toUri().getPath() + (path.isEmpty() ? "" : "/" + path);
    String text = path.startsWith("/") ? path : resolved;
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
      throw new AdapterException(classify(e), e);
    }
  }

  interface Action {
    void run() throws IOException;
  }

  static void execute(Action action) throws AdapterException {
    try {
      action.run();
    } catch (AdapterException e) {
      throw e;
    } catch (IOException e) {
      throw new AdapterException(classify(e), e);
    }
  }

  private static Reason classify(IOException failure) {
    if (failure instanceof ParentNotDirectoryException) {
      return Reason.NOT_A_DIRECTORY;
    }
    if (failure instanceof PathIsNotEmptyDirectoryException) {
      return Reason.NOT_EMPTY;
    }
    String message = String.valueOf(failure.getMessage());
    return REASON_BY_MESSAGE.entrySet().stream()
        .filter(entry -> message.contains(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(() -> classifyByType(failure));
  }

  private static Reason classifyByType(IOException failure) {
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

  private static AdapterException error(Reason reason, String path) {
    return new AdapterException(reason, new IOException(path));
  }

  @Override
  public OpenFile open(String path, Mode mode) throws AdapterException {
    Path file = resolve(path);
    return switch (mode) {
      case READ -> call(() -> new InputFile(files.open(file), files.getFileStatus(file).getLen()));
      case UPDATE -> append(file, mode);
      case CREATE_NEW, REPLACE -> create(file, mode);
      case CREATE, APPEND -> {
        // Hadoop can append only to an existing file.
        if (!pathExists(file)) {
          create(file, Mode.CREATE_NEW).close();
        }
        yield append(file, mode);
      }
    };
  }

  private OpenFile append(Path file, Mode mode) throws AdapterException {
    return new OutputFile(call(() -> files.appendFile(file).build()), mode == Mode.APPEND);
  }

  private OpenFile create(Path file, Mode mode) throws AdapterException {
    boolean overwrite = mode == Mode.REPLACE;
    return new OutputFile(
        call(() -> files.createFile(file).overwrite(overwrite).build()), /* appends= */ false);
  }

  private boolean pathExists(Path file) throws AdapterException {
    return call(() -> files.exists(file));
  }

  private interface UnlockableFile extends OpenFile {
    @Override
    default Optional<Lock> tryLock(long position, long length, boolean shared) {
      throw UnsupportedFeature.LOCKS.exception();
    }

    @Override
    default Lock lock() {
      throw UnsupportedFeature.LOCKS.exception();
    }
  }

  private record InputFile(FSDataInputStream in, long size) implements UnlockableFile {
    @Override
    public byte[] read(long position, int length) throws AdapterException {
      byte[] bytes = new byte[(int) Math.max(0, Math.min(length, size - position))];
      execute(() -> in.readFully(position, bytes));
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
      execute(in::close);
    }
  }

  private record OutputFile(FSDataOutputStream out, boolean appends) implements UnlockableFile {
    @Override
    public byte[] read(long position, int length) {
      throw UnsupportedFeature.RANDOM_WRITES.exception();
    }

    @Override
    public void write(long position, byte[] bytes) throws AdapterException {
      if (!appends && position != out.getPos()) {
        throw UnsupportedFeature.RANDOM_WRITES.exception();
      }
      execute(() -> out.write(bytes));
    }

    @Override
    public long size() {
      return out.getPos();
    }

    @Override
    public void truncate(long size) {
      throw UnsupportedFeature.RANDOM_WRITES.exception();
    }

    @Override
    public void sync() throws AdapterException {
      execute(out::hsync);
    }

    @Override
    public void close() throws AdapterException {
      execute(out::close);
    }
  }

  /// Needs extra checks because `mkdirs` creates parents and accepts an existing directory.
  @Override
  public void makeDirectory(String path) throws AdapterException {
    Path directory = resolve(path);
    execute(() -> files.getFileStatus(directory.getParent()));
    if (pathExists(directory)) {
      throw error(Reason.EXISTS, path);
    }
    execute(() -> files.mkdirs(directory));
  }

  /// Needs an extra check because `listStatus` on a file returns the file itself.
  @Override
  public List<String> list(String path) throws AdapterException {
    Path directory = resolve(path);
    FileStatus[] entries = call(() -> files.listStatus(directory));
    if (entries.length == 1 && entries[0].getPath().equals(directory)) {
      throw error(Reason.NOT_A_DIRECTORY, path);
    }
    return Arrays.stream(entries).map(entry -> entry.getPath().getName()).toList();
  }

  @Override
  public void delete(String path) throws AdapterException {
    if (!call(() -> files.delete(resolve(path), false))) {
      throw error(Reason.MISSING, path);
    }
  }

  @Override
  public void rename(String source, String target, boolean replace) throws AdapterException {
    if (source.equals(target)) {
      throw UnsupportedFeature.RENAME_TO_SELF.exception();
    }
    Options.Rename option = replace ? Options.Rename.OVERWRITE : Options.Rename.NONE;
    execute(() -> context.rename(resolve(source), resolve(target), option));
  }

  @Override
  public void renameAtomically(String source, String target) throws AdapterException {
    rename(source, target, /* replace= */ true);
  }

  @Override
  public void copy(String source, String target, boolean replace) throws AdapterException {
    execute(() -> {
      FileStatus original = files.getFileStatus(resolve(source));
      try (FSDataInputStream in = files.open(resolve(source));
          FSDataOutputStream out = files.createFile(resolve(target)).overwrite(replace).build()) {
        in.transferTo(out);
      }
      files.setPermission(resolve(target), original.getPermission());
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
    execute(() -> files.createSymlink(new Path(target), resolve(link), false));
  }

  @Override
  public String target(String link) throws AdapterException {
    return call(() -> files.getLinkTarget(resolve(link)).toUri().getPath());
  }

  @Override
  public void createHard(String link, String existing) {
    throw UnsupportedFeature.HARD_LINKS.exception();
  }

  @Override
  public Status status(String path, boolean follow) throws AdapterException {
    Path file = resolve(path);
    FileStatus status =
        call(() -> follow ? files.getFileStatus(file) : files.getFileLinkStatus(file));
    Kind kind = status.isSymlink() ? Kind.LINK : status.isDirectory() ? Kind.DIRECTORY : Kind.FILE;
    return new Status(
        kind,
        status.getLen(),
        status.getPermission().toShort() & MODE_MASK,
        /* links= */ 1,
        Instant.ofEpochMilli(status.getModificationTime()));
  }

  @Override
  public void setMode(String path, int mode) throws AdapterException {
    execute(() -> files.setPermission(resolve(path), new FsPermission((short) mode)));
  }

  @Override
  public String owner(String path) throws AdapterException {
    return call(() -> files.getFileStatus(resolve(path)).getOwner());
  }

  @Override
  public void setOwner(String path, String owner) throws AdapterException {
    execute(() -> files.setOwner(resolve(path), owner, null));
  }

  @Override
  public void setModified(String path, Instant time) throws AdapterException {
    execute(() -> files.setTimes(resolve(path), time.toEpochMilli(), -1));
  }

  @Override
  public List<String> names(String path) throws AdapterException {
    return call(() -> files.listXAttrs(resolve(path))).stream()
        .map(name -> name.substring("user.".length()))
        .toList();
  }

  @Override
  public byte[] get(String path, String name) throws AdapterException {
    return call(() -> files.getXAttr(resolve(path), "user." + name));
  }

  @Override
  public void set(String path, String name, byte[] value) throws AdapterException {
    EnumSet<XAttrSetFlag> any = EnumSet.allOf(XAttrSetFlag.class);
    execute(() -> files.setXAttr(resolve(path), "user." + name, value, any));
  }

  @Override
  public void remove(String path, String name) throws AdapterException {
    execute(() -> files.removeXAttr(resolve(path), "user." + name));
  }
}
