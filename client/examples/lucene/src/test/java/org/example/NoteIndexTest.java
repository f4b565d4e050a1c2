package org.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.junit.SkerryExtension;
import io.skerry.junit.SkerryServer;
import java.nio.file.FileSystem;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.Term;
import org.apache.lucene.store.LockObtainFailedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(SkerryExtension.class)
class NoteIndexTest {
  @Test
  void anotherUserSearchesWhileSegmentsAreMerged(SkerryServer server, FileSystem alice)
      throws Exception {
    String path = server.newDirectory();
    try (FileSystem bob = server.newFileSystem("bob");
        var written = new NoteIndex(alice.getPath(path));
        var searched = new NoteIndex(bob.getPath(path));
        IndexWriter writer = written.openWriter()) {
      for (int number = 1; number <= 30_000; number++) {
        NoteIndex.add(writer, "note " + number + (number % 2 == 0 ? " even" : " odd"));
        if (number % 2_000 == 0) {
          writer.commit();
        }
      }
      try (DirectoryReader before = searched.openReader()) {
        writer.deleteDocuments(new Term("text", "odd"));
        writer.forceMerge(1);
        writer.commit(); // deletes the files that the reader has open
        assertEquals(30_000, NoteIndex.count(before, "note"));
        assertEquals(1, NoteIndex.count(before, "29999"));
        try (DirectoryReader after = DirectoryReader.openIfChanged(before)) {
          assertEquals(1, after.leaves().size());
          assertEquals(15_000, NoteIndex.count(after, "note"));
        }
      }
    }
  }

  @Test
  void onlyOneClientWritesAtATime(SkerryServer server, FileSystem first, FileSystem second)
      throws Exception {
    String path = server.newDirectory();
    try (var here = new NoteIndex(first.getPath(path));
        var there = new NoteIndex(second.getPath(path))) {
      try (IndexWriter writer = here.openWriter()) {
        assertThrows(LockObtainFailedException.class, there::openWriter);
        NoteIndex.add(writer, "first note");
      }
      try (IndexWriter writer = there.openWriter()) {
        NoteIndex.add(writer, "second note");
      }
      try (DirectoryReader reader = here.openReader()) {
        assertEquals(2, NoteIndex.count(reader, "note"));
      }
    }
  }
}
