package org.example;

import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NIOFSDirectory;

/// A full-text index that one machine writes while any number of others search it.
///
/// Usage: `NoteIndex skerry://CLUSTER/demo/index TEXT WORD` adds a note and counts those with a
/// word.
public final class NoteIndex implements Closeable {
  private final Directory directory;

  public NoteIndex(Path path) throws IOException {
    // Not FSDirectory.open, which maps files into memory and therefore needs a local disk.
    directory = new NIOFSDirectory(path);
  }

  /// Takes the index's lock, which excludes writers on all machines.
  public IndexWriter openWriter() throws IOException {
    return new IndexWriter(directory, new IndexWriterConfig(new StandardAnalyzer()));
  }

  /// Opens the latest commit.
  public DirectoryReader openReader() throws IOException {
    return DirectoryReader.open(directory);
  }

  public static void add(IndexWriter writer, String text) throws IOException {
    writer.addDocument(List.of(new TextField("text", text, Field.Store.YES)));
  }

  public static int count(DirectoryReader reader, String word) throws IOException {
    return new IndexSearcher(reader).count(new TermQuery(new Term("text", word)));
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }

  public static void main(String[] args) throws IOException {
    Path path = Path.of(URI.create(args[0]));
    try (var fileSystem = path.getFileSystem();
        var index = new NoteIndex(path)) {
      try (var writer = index.openWriter()) {
        add(writer, args[1]);
      }
      try (var reader = index.openReader()) {
        System.out.println("Matches: " + count(reader, args[2]));
      }
    }
  }
}
