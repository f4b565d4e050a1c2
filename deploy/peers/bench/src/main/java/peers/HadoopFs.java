package peers;

import java.io.IOException;

/** Accesses a file system through the Hadoop FileSystem API. */
final class HadoopFs implements Fs {
  final org.apache.hadoop.fs.FileSystem fs;
  final boolean hflushOnly;

  HadoopFs(org.apache.hadoop.fs.FileSystem fs, boolean hflushOnly) {
    this.fs = fs;
    this.hflushOnly = hflushOnly;
  }

  static org.apache.hadoop.fs.Path path(String p) {
    return new org.apache.hadoop.fs.Path(p);
  }

  public Out create(String p) throws IOException {
    org.apache.hadoop.fs.FSDataOutputStream o = fs.create(path(p), true);
    return new Out() {
      public void write(byte[] b, int off, int len) throws IOException {
        o.write(b, off, len);
      }

      public void sync() throws IOException {
        if (hflushOnly) o.hflush();
        else o.hsync();
      }

      public void close() throws IOException {
        o.close();
      }
    };
  }

  public In open(String p) throws IOException {
    org.apache.hadoop.fs.FSDataInputStream i = fs.open(path(p));
    return new In() {
      public int read(byte[] b, int off, int len) throws IOException {
        return i.read(b, off, len);
      }

      public void pread(long pos, byte[] b, int len) throws IOException {
        i.readFully(pos, b, 0, len);
      }

      public void close() throws IOException {
        i.close();
      }
    };
  }

  public void mkdirs(String p) throws IOException {
    if (!fs.mkdirs(path(p))) throw new IOException("mkdirs " + p);
  }

  public void mkdir(String p) throws IOException {
    if (!fs.mkdirs(path(p))) throw new IOException("mkdir " + p);
  }

  public long stat(String p) throws IOException {
    return fs.getFileStatus(path(p)).getLen();
  }

  public void rename(String a, String b) throws IOException {
    if (!fs.rename(path(a), path(b))) throw new IOException("rename " + a);
  }

  public int list(String p) throws IOException {
    return fs.listStatus(path(p)).length;
  }

  public int listLong(String p) throws IOException {
    return list(p);
  }

  public void delete(String p) throws IOException {
    if (!fs.delete(path(p), false)) throw new IOException("delete " + p);
  }

  public void deleteTree(String p) throws IOException {
    fs.delete(path(p), true);
  }

  public void close() throws IOException {
    fs.close();
  }
}
