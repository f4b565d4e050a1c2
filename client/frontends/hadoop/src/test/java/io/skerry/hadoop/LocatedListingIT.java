package io.skerry.hadoop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FilterFileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.security.AccessControlException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that located listings match the results of querying each directory and file separately.
final class LocatedListingIT {
  private static final Path ROOT = new Path("/demo/located");

  private FileSystem files;

  @BeforeEach
  void createTree() throws IOException {
    files = FileSystem.newInstance(TestCluster.configuration(TestCluster.CLUSTER_URI));
    write("a/empty", 0);
    write("a/deep/inline", 10);
    write("b/stored", 200_000);
    write("joined", 100_000);
    files.concat(resolve("joined"), new Path[] {write("x", 10), write("y", 50_000)});
    files.mkdirs(resolve("nothing"));
    files.createSymlink(resolve("b"), resolve("to-directory"), false);
    files.createSymlink(resolve("joined"), resolve("to-file"), false);
    files.createSymlink(resolve("missing"), resolve("to-nowhere"), false);
  }

  @AfterEach
  void close() throws IOException {
    files.delete(ROOT, true);
    files.close();
  }

  @Test
  void listFilesMatchesDefaultImplementation() throws IOException {
    FileSystem plain = new FilterFileSystem(files); // does not delegate listFiles
    assertEquals(6, verifyLocations(files.listFiles(ROOT, true)).size());
    for (Path path :
        List.of(ROOT, resolve("joined"), resolve("nothing"), resolve("to-directory"))) {
      for (boolean recursive : List.of(false, true)) {
        assertEquals(
            verifyLocations(plain.listFiles(path, recursive)),
            verifyLocations(files.listFiles(path, recursive)));
      }
    }
  }

  @Test
  void listLocatedStatusMatchesListStatus() throws IOException {
    FileContext context = FileContext.getFileContext(files.getUri(), files.getConf());
    for (Path path : List.of(ROOT, new Path("/"))) {
      List<Path> plain = Arrays.stream(files.listStatus(path)).map(it -> it.getPath()).toList();
      assertEquals(plain, verifyLocations(files.listLocatedStatus(path)));
      assertEquals(plain, verifyLocations(context.listLocatedStatus(path)));
    }
  }

  @Test
  void locationsAreReturnedWithoutOpeningFiles() throws IOException {
    RemoteIterator<LocatedFileStatus> listed = files.listLocatedStatus(resolve("b"));
    files.delete(resolve("b/stored"), false);
    assertEquals(3, listed.next().getBlockLocations()[0].getHosts().length);
  }

  @Test
  void unreadableDirectoryFailsListing() throws IOException {
    files.setPermission(resolve("b"), new FsPermission((short) 0));
    try {
      assertThrows(
          AccessControlException.class, () -> verifyLocations(files.listFiles(ROOT, true)));
    } finally {
      files.setPermission(resolve("b"), FsPermission.getDirDefault());
    }
  }

  private List<Path> verifyLocations(RemoteIterator<LocatedFileStatus> listed) throws IOException {
    List<Path> paths = new ArrayList<>();
    while (listed.hasNext()) {
      LocatedFileStatus status = listed.next();
      BlockLocation[] expected = files.getFileBlockLocations(status, 0, status.getLen());
      assertEquals(Arrays.toString(expected), Arrays.toString(status.getBlockLocations()));
      paths.add(status.getPath());
    }
    return paths;
  }

  private static Path resolve(String name) {
    return new Path(ROOT, name);
  }

  private Path write(String name, int bytes) throws IOException {
    try (OutputStream out = files.create(resolve(name))) {
      out.write(new byte[bytes]);
    }
    return resolve(name);
  }
}
