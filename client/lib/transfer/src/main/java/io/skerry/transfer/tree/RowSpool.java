package io.skerry.transfer.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/// Stores rows of strings in bounded memory and returns them sorted (a stable external merge sort).
/// Rows beyond the limit go to unlinked temporary files, whose I/O errors are thrown as
/// [UncheckedIOException]. Add all rows, then read them once. Only [#add] is thread-safe.
public final class RowSpool implements AutoCloseable {
  /// A memory limit for a caller that needs only a few spools at a time.
  public static final int DEFAULT_MEMORY_BYTES = 32 << 20;

  private static final int STRING_OVERHEAD_BYTES = 64;

  private final Comparator<List<String>> order;
  private final int memoryBytes;
  private final List<List<String>> buffer = new ArrayList<>();
  private final List<Run> runs = new ArrayList<>();
  private long bufferedBytes;

  /// Creates a spool that keeps the insertion order.
  public RowSpool(int memoryBytes) {
    this(memoryBytes, Comparator.comparingInt(row -> 0));
  }

  /// Creates a spool that sorts its rows.
  public RowSpool(int memoryBytes, Comparator<List<String>> order) {
    this.memoryBytes = memoryBytes;
    this.order = order;
  }

  /// Adds a row, which must not be modified afterward.
  public synchronized void add(List<String> row) {
    buffer.add(row);
    for (String cell : row) {
      bufferedBytes += STRING_OVERHEAD_BYTES + 2L * cell.length();
    }
    if (bufferedBytes > memoryBytes) {
      spill();
    }
  }

  private void spill() {
    buffer.sort(order);
    try {
      if (runs.isEmpty() || order.compare(runs.get(runs.size() - 1).current, buffer.get(0)) > 0) {
        runs.add(new Run(runs.size()));
      }
      runs.get(runs.size() - 1).append(buffer);
    } catch (IOException e) {
      throw failure(e);
    }
    buffer.clear();
    bufferedBytes = 0;
  }

  /// Returns the rows in order.
  public Iterator<List<String>> read() {
    if (runs.isEmpty()) {
      buffer.sort(order);
      return buffer.iterator();
    }
    if (!buffer.isEmpty()) {
      spill();
    }
    PriorityQueue<Run> heads =
        new PriorityQueue<>(
            Comparator.comparing((Run run) -> run.current, order)
                .thenComparingInt(run -> run.index));
    for (Run run : runs) {
      run.advance();
      heads.add(run);
    }
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return !heads.isEmpty();
      }

      @Override
      public List<String> next() {
        Run run = heads.remove();
        List<String> row = run.current;
        if (run.rowsRead < run.rowsWritten) {
          run.advance();
          heads.add(run);
        }
        return row;
      }
    };
  }

  @Override
  public void close() {
    try {
      for (Run run : runs) {
        run.file.close();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static UncheckedIOException failure(IOException cause) {
    return new UncheckedIOException(
        new IOException(
            "cannot use a temporary file in " + System.getProperty("java.io.tmpdir") + ": " + cause,
            cause));
  }

  /// A file of sorted rows.
  private static final class Run {
    final int index;
    final FileChannel file;
    final DataInputStream in;
    long rowsWritten;
    long rowsRead;

    /// The row that was last written or read.
    List<String> current = List.of();

    Run(int index) throws IOException {
      this.index = index;
      file =
          FileChannel.open(
              Files.createTempFile("skerry-", ".rows"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file)));
    }

    void append(List<List<String>> rows) throws IOException {
      var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
      for (List<String> row : rows) {
        out.writeInt(row.size());
        for (String cell : row) {
          byte[] bytes = cell.getBytes(UTF_8);
          out.writeInt(bytes.length);
          out.write(bytes);
        }
      }
      out.flush();
      rowsWritten += rows.size();
      current = rows.get(rows.size() - 1);
    }

    void advance() {
      try {
        if (rowsRead++ == 0) {
          file.position(0);
        }
        current = new ArrayList<>();
        for (int cells = in.readInt(); cells > 0; cells--) {
          current.add(new String(in.readNBytes(in.readInt()), UTF_8));
        }
      } catch (IOException e) {
        throw failure(e);
      }
    }
  }
}
