import static java.nio.charset.StandardCharsets.UTF_8;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileEditor;
import io.skerry.client.FileLock;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LockSpec;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profiles;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Performs the operations of the soak check with the library, as the user of the default profile.
/// See `Program` in `soak/ledger.py` for the protocol.
///
/// Argument: the path of the Unix domain socket to serve.
@SuppressWarnings("DefaultPackage") // launched from source
final class SoakApplication {
  private static final byte[] NOTHING = {};
  private static final CreateOptions EXISTING = CreateOptions.defaults().withoutCreating();
  private static final CreateOptions NEW = CreateOptions.defaults().creatingOnCommit();

  private final FileSystem files;

  private SoakApplication(FileSystem files) {
    this.files = files;
  }

  public static void main(String[] arguments) throws IOException {
    var profile = new Profiles(ProcessEnvironment.ofProcess()).defaultProfile();
    Path address = Path.of(arguments[0]);
    Files.deleteIfExists(address);
    try (Skerry skerry = Skerry.connect(profile.clientConfig(Optional.empty()));
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(address));
      var application = new SoakApplication(skerry.files());
      while (true) {
        SocketChannel connection = server.accept();
        Thread.ofPlatform().start(() -> application.serve(connection));
      }
    }
  }

  private void serve(SocketChannel connection) {
    try (InputStream in = Channels.newInputStream(connection);
        OutputStream out = Channels.newOutputStream(connection)) {
      var line = new ByteArrayOutputStream();
      for (int next = in.read(); next != '\n' && next >= 0; next = in.read()) {
        line.write(next);
      }
      try {
        byte[] result = execute(List.of(line.toString(UTF_8).split(" ", -1)), in.readAllBytes());
        out.write(("ok " + result.length + "\n").getBytes(UTF_8));
        out.write(result);
      } catch (SkerryException e) {
        System.err.println(line.toString(UTF_8) + ": " + e.getMessage());
        out.write(("error " + e.errorCode() + "\n").getBytes(UTF_8));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private byte[] execute(List<String> words, byte[] data) throws IOException, InterruptedException {
    String path = words.get(1);
    String last = words.getLast();
    switch (words.getFirst()) {
      case "read" -> {
        return read(path);
      }
      case "increment" -> {
        return increment(path);
      }
      case "write" ->
          write(withParent(path), files.exists(path) ? EXISTING.overwriting() : NEW, data);
      case "append" -> write(path, EXISTING.appending(), data);
      case "patch" -> {
        try (FileEditor file = files.edit(path, EXISTING.updating())) {
          file.write(Long.parseLong(last), data, 0, data.length);
        }
      }
      case "punch" -> files.punchHole(path, Long.parseLong(last), data.length);
      case "truncate" -> files.truncate(path, Long.parseLong(last));
      case "copy" -> files.cloneFile(path, withParent(last), 0644);
      case "rename" -> files.rename(path, withParent(last), /* replace= */ false);
      case "delete" -> files.delete(path);
      default -> throw new IllegalArgumentException("unknown operation " + words);
    }
    return NOTHING;
  }

  private String withParent(String path) throws SkerryException {
    files.createDirectories(path.substring(0, path.lastIndexOf('/')), 0755);
    return path;
  }

  private byte[] read(String path) throws IOException {
    FileReader file;
    try {
      file = files.open(path);
    } catch (SkerryException e) {
      if (e.errorCode() == ErrorCode.NOT_FOUND) {
        return NOTHING;
      }
      throw e;
    }
    try (file) {
      var result = new ByteArrayOutputStream();
      result.write('+');
      file.stream().transferTo(result);
      return result.toByteArray();
    }
  }

  private void write(String path, CreateOptions options, byte[] data) throws IOException {
    FileWriter out = files.create(path, options);
    try {
      out.write(data);
      out.close();
    } finally {
      out.abort();
    }
  }

  private byte[] increment(String path) throws IOException, InterruptedException {
    ByteBuffer value = ByteBuffer.allocate(Long.BYTES);
    try (FileEditor file = files.edit(path, EXISTING.updating());
        FileLock _ =
            file.lock(LockSpec.exclusive(0, Long.BYTES), Duration.ofMinutes(5)).orElseThrow()) {
      file.read(0, value.array(), 0, Long.BYTES);
      value.putLong(0, value.getLong(0) + 1);
      file.write(0, value.array(), 0, Long.BYTES);
    }
    return value.array();
  }
}
