package io.skerry.testkit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.file.Counters;
import org.apache.commons.io.file.PathUtils;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.CheckIndex;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.LockObtainFailedException;
import org.apache.lucene.store.NIOFSDirectory;
import org.apache.lucene.store.NativeFSLockFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs unmodified `java.nio.file` libraries (Lucene, Commons IO, zipfs) on Skerry paths. Also
/// covers ACL views and secure directory streams.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NioLibrariesTest {
  private FileSystem alice;
  private FileSystem bob;
  private Path root;

  @BeforeAll
  void connect(LocalCluster cluster) throws Exception {
    alice = openFileSystem(cluster, "alice");
    bob = openFileSystem(cluster, "bob");
    root = Files.createDirectory(alice.getPath("/demo/nio-programs"));
  }

  private static FileSystem openFileSystem(LocalCluster cluster, String user) throws Exception {
    return FileSystems.newFileSystem(
        URI.create("skerry://" + user + "-with-programs/"),
        Map.of("client", cluster.config(user, "a")));
  }

  @AfterAll
  void disconnect() throws Exception {
    alice.close();
    bob.close();
  }

  @Test
  void luceneWritesAndSearchesIndex() throws Exception {
    Path dir = root.resolve("index");
    try (Directory directory = new NIOFSDirectory(dir, NativeFSLockFactory.INSTANCE)) {
      try (IndexWriter writer = writer(directory)) {
        for (int number = 0; number < 3000; number++) {
          writer.addDocument(document(number));
          if (number % 1000 == 999) {
            writer.commit();
          }
        }
        try (Directory second = new NIOFSDirectory(bob.getPath(dir.toString()))) {
          assertEquals(3000, countHits(second, "text", "all"));
        }
        assertThrows(LockObtainFailedException.class, () -> writer(directory).close());
        writer.deleteDocuments(new Term("id", "7"));
        writer.forceMerge(1);
      }
      assertEquals(2999, countHits(directory, "text", "all"));
      assertEquals(0, countHits(directory, "id", "7"));
      assertEquals(1, countHits(directory, "id", "2998"));
    }
    try (Directory reopened = new NIOFSDirectory(dir);
        CheckIndex check = new CheckIndex(reopened)) {
      assertTrue(check.checkIndex().clean);
    }
    try (Directory mapped = FSDirectory.open(dir)) {
      assertThrows(UnsupportedOperationException.class, () -> DirectoryReader.open(mapped).close());
    }
  }

  private static IndexWriter writer(Directory directory) throws Exception {
    return new IndexWriter(directory, new IndexWriterConfig(new StandardAnalyzer()));
  }

  private static Document document(int number) {
    Document document = new Document();
    document.add(new StringField("id", Integer.toString(number), Field.Store.YES));
    String text = "all documents, number " + number + ", of class " + number % 10;
    document.add(new TextField("text", text, Field.Store.YES));
    return document;
  }

  private static int countHits(Directory directory, String field, String term) throws Exception {
    try (DirectoryReader reader = DirectoryReader.open(directory)) {
      return new IndexSearcher(reader).count(new TermQuery(new Term(field, term)));
    }
  }

  @Test
  void commonsIoCopiesComparesAndRemovesTrees() throws Exception {
    Path tree = Files.createDirectories(root.resolve("tree"));
    for (int number = 0; number < 20; number++) {
      Path dir = Files.createDirectories(tree.resolve("folder" + number % 4 + "/deeper"));
      Files.writeString(dir.resolve("file" + number), "content " + number);
    }
    Path copy = root.resolve("copy");

    Counters.PathCounters copied = PathUtils.copyDirectory(tree, copy);

    assertEquals(20, copied.getFileCounter().get());
    assertTrue(PathUtils.directoryAndFileContentEquals(tree, copy));
    Files.writeString(copy.resolve("folder1/deeper/file1"), "other");
    assertFalse(PathUtils.directoryAndFileContentEquals(tree, copy));
    assertEquals(20, PathUtils.deleteDirectory(copy).getFileCounter().get());
    assertFalse(Files.exists(copy));
  }

  @Test
  void zipFileSystemWorksOnSkerryPath() throws Exception {
    Path archive = root.resolve("archive.zip");
    try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
      Files.createDirectory(zip.getPath("/folder"));
      Files.writeString(zip.getPath("/folder/file"), "packed");
    }
    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
      assertEquals("packed", Files.readString(zip.getPath("/folder/file")));
      PathUtils.copyDirectory(zip.getPath("/folder"), root.resolve("unpacked"));
    }
    assertEquals("packed", Files.readString(root.resolve("unpacked/file")));
  }

  @Test
  void secureDirectoryStreamSurvivesRename() throws Exception {
    Path dir = root.resolve("open");
    Files.createDirectories(dir.resolve("inner"));
    Files.writeString(dir.resolve("file"), "right");
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(dir)) {
      SecureDirectoryStream<Path> open = (SecureDirectoryStream<Path>) stream;
      Files.move(dir, root.resolve("moved"));
      Files.createDirectory(dir);
      Files.writeString(dir.resolve("file"), "wrong");

      assertEquals("right", read(open, "file"));
      assertEquals(
          5,
          open.getFileAttributeView(alice.getPath("file"), BasicFileAttributeView.class)
              .readAttributes()
              .size());
      try (SecureDirectoryStream<Path> inner = open.newDirectoryStream(alice.getPath("inner"))) {
        open.move(alice.getPath("file"), inner, alice.getPath("taken"));
      }
      try (SecureDirectoryStream<Path> inner = open.newDirectoryStream(alice.getPath("inner"))) {
        List<String> names = new ArrayList<>();
        inner.forEach(path -> names.add(path.toString()));
        assertEquals(List.of(dir + "/inner/taken"), names);
        inner.deleteFile(alice.getPath("taken"));
      }
      open.deleteDirectory(alice.getPath("inner"));
      assertThrows(NoSuchFileException.class, () -> read(open, "file"));
      assertThrows(FileSystemException.class, () -> read(open, "../moved/file"));
    }
    assertEquals("wrong", Files.readString(dir.resolve("file")));
    try (Stream<Path> remaining = Files.list(root.resolve("moved"))) {
      assertEquals(0, remaining.count());
    }
  }

  private String read(SecureDirectoryStream<Path> open, String name) throws Exception {
    try (SeekableByteChannel channel =
        open.newByteChannel(alice.getPath(name), Set.of(StandardOpenOption.READ))) {
      ByteBuffer content = ByteBuffer.allocate(100);
      int count = channel.read(content);
      return new String(content.array(), 0, count, UTF_8);
    }
  }

  @Test
  void aclsAreStoredAndEnforced() throws Exception {
    Path file = root.resolve("with-acl");
    Files.writeString(file, "secret");
    Files.setAttribute(file, "unix:mode", 0600);
    Path asBob = bob.getPath(file.toString());
    assertFalse(Files.isReadable(asBob));
    AclFileAttributeView view = Files.getFileAttributeView(file, AclFileAttributeView.class);
    List<AclEntry> before = view.getAcl();
    view.setAcl(before);
    assertFalse(Files.isReadable(asBob));

    List<AclEntry> extended = new ArrayList<>(before);
    extended.add(1, allow("bob", AclEntryPermission.READ_DATA));
    view.setAcl(extended);

    assertEquals("secret", Files.readString(asBob));
    assertFalse(Files.isWritable(asBob));
    assertEquals(view.getAcl(), Files.getAttribute(file, "acl:acl"));
    Path copyWithAcl = Files.copy(file, root.resolve("alike"), StandardCopyOption.COPY_ATTRIBUTES);
    assertEquals(view.getAcl(), Files.getAttribute(copyWithAcl, "acl:acl"));
    assertEquals("secret", Files.readString(bob.getPath(copyWithAcl.toString())));
    Path plain = Files.copy(file, root.resolve("plain"));
    // The ACL mask must not become the group permissions.
    assertEquals(0600, (int) Files.getAttribute(plain, "unix:mode") & 0777);
    extended.set(1, allow("bob", AclEntryPermission.APPEND_DATA));
    FileSystemException failure =
        assertThrows(FileSystemException.class, () -> view.setAcl(extended));
    assertTrue(failure.toString().contains("WRITE_DATA and APPEND_DATA"), failure::toString);
    assertEquals("secret", Files.readString(asBob));
    view.setAcl(before);
    assertFalse(Files.isReadable(asBob));
  }

  private AclEntry allow(String user, AclEntryPermission permission) throws Exception {
    return AclEntry.newBuilder()
        .setType(AclEntryType.ALLOW)
        .setPrincipal(alice.getUserPrincipalLookupService().lookupPrincipalByName(user))
        .setPermissions(EnumSet.of(permission))
        .build();
  }

  @Test
  void copyByAnotherUserDropsSetuid() throws Exception {
    Path dir = Files.createDirectory(root.resolve("setuid"));
    Files.setAttribute(dir, "unix:mode", 0777);
    Path program = Files.writeString(dir.resolve("program"), "x");
    Files.setAttribute(program, "user:note", new byte[1]);
    Files.setAttribute(program, "unix:mode", 06555);
    Path copy = bob.getPath(dir + "/copy");
    Files.copy(bob.getPath(program.toString()), copy, StandardCopyOption.COPY_ATTRIBUTES);
    assertEquals(0555, (int) Files.getAttribute(copy, "unix:mode") & 07777);
  }
}
