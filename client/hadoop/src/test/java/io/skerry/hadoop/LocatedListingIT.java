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

/// Listings with places say what Hadoop finds out by asking for each directory and file.
final class LocatedListingIT {
  private static final Path TOP = new Path("/demo/located");

  private FileSystem files;

  @BeforeEach
  void tree() throws IOException {
    files = FileSystem.newInstance(TestCluster.configuration(TestCluster.WHOLE));
    write("a/empty", 0);
    write("a/deep/inline", 10);
    write("b/stored", 200_000);
    write("joined", 100_000);
    files.concat(at("joined"), new Path[] {write("x", 10), write("y", 50_000)});
    files.mkdirs(at("nothing"));
    files.createSymlink(at("b"), at("to-directory"), false);
    files.createSymlink(at("joined"), at("to-file"), false);
    files.createSymlink(at("missing"), at("to-nowhere"), false);
  }

  @AfterEach
  void close() throws IOException {
    files.delete(TOP, true);
    files.close();
  }

  @Test
  void filesOfATreeAreThoseOfHadoopsOwnWalk() throws IOException {
    FileSystem plain = new FilterFileSystem(files); // which does not pass listFiles on
    assertEquals(6, checked(files.listFiles(TOP, true)).size());
    for (Path path : List.of(TOP, at("joined"), at("nothing"), at("to-directory"))) {
      for (boolean recursive : List.of(false, true)) {
        assertEquals(
            checked(plain.listFiles(path, recursive)), checked(files.listFiles(path, recursive)));
      }
    }
  }

  @Test
  void entriesAreThoseOfAPlainListing() throws IOException {
    FileContext context = FileContext.getFileContext(files.getUri(), files.getConf());
    for (Path path : List.of(TOP, new Path("/"))) {
      List<Path> plain = Arrays.stream(files.listStatus(path)).map(it -> it.getPath()).toList();
      assertEquals(plain, checked(files.listLocatedStatus(path)));
      assertEquals(plain, checked(context.listLocatedStatus(path)));
    }
  }

  @Test
  void placesComeWithThePageAndNoFileIsOpened() throws IOException {
    RemoteIterator<LocatedFileStatus> listed = files.listLocatedStatus(at("b"));
    files.delete(at("b/stored"), false);
    assertEquals(3, listed.next().getBlockLocations()[0].getHosts().length);
  }

  @Test
  void aClosedDirectoryIsNotLeftOutSilently() throws IOException {
    files.setPermission(at("b"), new FsPermission((short) 0));
    try {
      assertThrows(AccessControlException.class, () -> checked(files.listFiles(TOP, true)));
    } finally {
      files.setPermission(at("b"), FsPermission.getDirDefault());
    }
  }

  private List<Path> checked(RemoteIterator<LocatedFileStatus> listed) throws IOException {
    List<Path> paths = new ArrayList<>();
    while (listed.hasNext()) {
      LocatedFileStatus status = listed.next();
      BlockLocation[] opened = files.getFileBlockLocations(status, 0, status.getLen());
      assertEquals(Arrays.toString(opened), Arrays.toString(status.getBlockLocations()));
      paths.add(status.getPath());
    }
    return paths;
  }

  private static Path at(String name) {
    return new Path(TOP, name);
  }

  private Path write(String name, int bytes) throws IOException {
    try (OutputStream out = files.create(at(name))) {
      out.write(new byte[bytes]);
    }
    return at(name);
  }
}
