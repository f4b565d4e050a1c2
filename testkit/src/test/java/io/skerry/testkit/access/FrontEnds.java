package io.skerry.testkit.access;

import static io.skerry.testkit.access.AccessModel.directoryOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.console.TestConsole;
import io.skerry.testkit.mount.MountProcess;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// One user's ways into the namespace. Paths are relative to it.
final class FrontEnds implements AutoCloseable {
  static final String NAMESPACE = "access";
  private static final String ROOT = "/" + NAMESPACE + "/";

  enum Kind {
    LIBRARY,
    NIO,
    CLI,
    SYNC,
    MOUNT,
    S3,
    CONSOLE
  }

  private final Path home;
  private final Skerry client;
  private final FileSystem files;
  private final java.nio.file.FileSystem nio;
  private final CliRun cli;
  private final MountProcess mount;
  private final S3Client s3;
  private final TestConsole console;

  /// @param s3 has a bucket for each directory
  FrontEnds(LocalCluster cluster, String user, S3Client s3, Path home) throws IOException {
    this.home = home;
    this.s3 = s3;
    client = cluster.connect(user);
    files = client.files();
    nio =
        FileSystems.newFileSystem(
            URI.create("skerry://" + NAMESPACE + "-" + user + "/"),
            Map.of("client", cluster.config(user, "")));
    cli = CliRun.of(cluster, home, List.of(user));
    mount = MountProcess.start(cli, home.resolve("mnt"), "/" + NAMESPACE);
    console = new TestConsole(cluster, user);
  }

  static String absolute(String path) {
    return ROOT + path;
  }

  private static String nameOf(String path) {
    return path.substring(path.indexOf('/') + 1);
  }

  /// Returns empty if the front end refuses.
  Optional<String> read(Kind kind, String path) throws Exception {
    try {
      return switch (kind) {
        case LIBRARY -> Optional.of(new String(Contents.read(files, absolute(path)), UTF_8));
        case NIO -> Optional.of(Files.readString(nio.getPath(absolute(path))));
        case CLI ->
            Optional.of(cli.run(List.of("cat", absolute(path))))
                .filter(it -> it.exitCode() == 0)
                .map(CliRun.Result::out);
        case SYNC -> {
          Path local = sync(Files.createTempDirectory(home, "folder"), path).resolve(nameOf(path));
          yield Files.exists(local) ? Optional.of(Files.readString(local)) : Optional.empty();
        }
        case MOUNT ->
            Optional.of(shell("cat $1 2>/dev/null || true", path)).filter(it -> !it.isEmpty());
        case S3 ->
            Optional.of(
                s3.getObjectAsBytes(it -> it.bucket(directoryOf(path)).key(nameOf(path)))
                    .asUtf8String());
        case CONSOLE -> preview(console, absolute(path));
      };
    } catch (SkerryException e) {
      assertEquals(ErrorCode.PERMISSION_DENIED, e.errorCode(), e::toString);
    } catch (AccessDeniedException e) {
      return Optional.empty();
    } catch (S3Exception e) {
      assertEquals(403, e.statusCode(), e::toString);
    }
    return Optional.empty();
  }

  static Optional<String> preview(TestConsole console, String path) throws IOException {
    TestConsole.Reply reply = console.get("/api/files/preview", "path", path);
    return List.of(403, 404).contains(reply.response().statusCode())
        ? Optional.empty()
        : Optional.of(reply.ok().get("text").asString());
  }

  /// Returns the front ends that can create a file with this mode.
  static List<Kind> creating(AccessModel.Mode mode) {
    return switch (mode) {
      case ORDINARY -> List.of(Kind.LIBRARY, Kind.NIO, Kind.CLI, Kind.SYNC, Kind.MOUNT, Kind.S3);
      case UMASK_077 -> List.of(Kind.LIBRARY, Kind.MOUNT);
      case PRIVATE -> List.of(Kind.LIBRARY, Kind.NIO, Kind.CLI, Kind.SYNC, Kind.MOUNT);
    };
  }

  void create(Kind kind, String path, AccessModel.Mode mode, String content) throws Exception {
    boolean secret = mode == AccessModel.Mode.PRIVATE;
    int umask = mode == AccessModel.Mode.UMASK_077 ? 077 : 022;
    var bits =
        PosixFilePermissions.asFileAttribute(
            PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--"));
    switch (kind) {
      case LIBRARY ->
          write(
              path,
              CreateOptions.defaults().withMode(secret ? 0600 : 0666).withUmask(umask),
              content);
      case NIO -> Files.writeString(Files.createFile(nio.getPath(absolute(path)), bits), content);
      case CLI, SYNC -> {
        Path folder = Files.createTempDirectory(home, "folder");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path local =
            Files.writeString(Files.createFile(folder.resolve(nameOf(path)), bits), content);
        if (kind == Kind.CLI) {
          cli.succeed("put", local.toString(), absolute(path));
        } else {
          // A pass skips a file while a process that another test starts has its descriptor.
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> Files.exists(sync(folder, path)) && files.exists(absolute(path)));
        }
      }
      case MOUNT ->
          shell(
              (secret ? "install -m 600 /dev/null $1; " : "")
                  + "umask %o; printf $2 >$1".formatted(umask),
              path,
              content);
      case S3 ->
          s3.putObject(
              it -> it.bucket(directoryOf(path)).key(nameOf(path)),
              RequestBody.fromString(content));
      case CONSOLE -> throw new IllegalArgumentException(kind.toString());
    }
  }

  private void write(String path, CreateOptions options, String content) throws IOException {
    try (FileWriter out = files.create(absolute(path), options)) {
      out.write(content.getBytes(UTF_8));
    }
  }

  void chmod(Kind kind, String path, boolean secret) throws Exception {
    String mode = secret ? "600" : "644";
    switch (kind) {
      case NIO ->
          Files.setPosixFilePermissions(
              nio.getPath(absolute(path)),
              PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--"));
      case CLI -> cli.succeed("chmod", mode, absolute(path));
      case MOUNT -> shell("chmod $2 $1", path, mode);
      default -> files.setMode(absolute(path), Integer.parseInt(mode, 8));
    }
  }

  void copy(Kind kind, String from, String to) throws Exception {
    switch (kind) {
      case NIO -> Files.copy(nio.getPath(absolute(from)), nio.getPath(absolute(to)));
      case CLI -> cli.succeed("cp", absolute(from), absolute(to));
      case MOUNT -> shell("cp $1 $2", from, to);
      case S3 ->
          s3.copyObject(it ->
              it.sourceBucket(directoryOf(from))
                  .sourceKey(nameOf(from))
                  .destinationBucket(directoryOf(to))
                  .destinationKey(nameOf(to)));
      default -> files.cloneFile(absolute(from), absolute(to), 0644);
    }
  }

  void move(Kind kind, String from, String to) throws Exception {
    switch (kind) {
      case NIO -> Files.move(nio.getPath(absolute(from)), nio.getPath(absolute(to)));
      case CLI -> cli.succeed("mv", absolute(from), absolute(to));
      case MOUNT -> shell("mv $1 $2", from, to);
      case S3 -> {
        copy(kind, from, to);
        s3.deleteObject(it -> it.bucket(directoryOf(from)).key(nameOf(from)));
      }
      default -> files.rename(absolute(from), absolute(to), false);
    }
  }

  void save(Kind kind, String path, String content) throws Exception {
    switch (kind) {
      case NIO -> {
        Path target = nio.getPath(absolute(path));
        Files.move(
            Files.writeString(Files.createTempFile(target.getParent(), "", ".tmp"), content),
            target,
            StandardCopyOption.ATOMIC_MOVE);
      }
      case MOUNT -> shell("t=$(mktemp -p ${1%/*}); printf $2 >$t; mv $t $1", path, content);
      default -> {
        write(path + ".tmp", CreateOptions.defaults().withMode(0600), content);
        files.rename(absolute(path + ".tmp"), absolute(path), true);
      }
    }
  }

  private Path sync(Path folder, String path) {
    var _ = cli.run(List.of("sync", folder.toString(), absolute(directoryOf(path))));
    return folder;
  }

  private String shell(String script, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("sh", "-ec", "cd mnt; umask 022; " + script, "sh"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  @Override
  public void close() throws IOException {
    mount.close();
    console.close();
    nio.close();
    s3.close();
    client.close();
  }
}
