package io.skerry.cli.bench;

import io.skerry.cli.shell.CommandException;
import io.skerry.client.CreateOptions;
import io.skerry.client.FileSystem;
import java.io.IOException;

/// Populates a namespace for later benchmarks by repeatedly cloning a directory of 1,000 files, one
/// commit per clone. Leaves up to a million files in each of `fill/0`, `fill/1` and so on.
record NamespaceFiller(int count) implements BenchRun.Phases {
  private static final int THOUSAND = 1_000;
  private static final int CREATING_THREADS = 20;

  /// Lets one clone execute while the previous one is replicated.
  private static final int CLONING_THREADS = 2;

  private static final double MAX_SECONDS = 7 * 24 * 3_600;

  NamespaceFiller {
    if (count < THOUSAND || count % THOUSAND != 0) {
      throw CommandException.usage("--fill must be a multiple of " + THOUSAND);
    }
  }

  @Override
  public void run(BenchRun run) throws IOException, InterruptedException {
    fill(run, run.options().path().child("fill").path());
  }

  /// Returns the path of the file with this index, counted from 0, in a filled directory.
  static String file(String target, int index) {
    int dir = index / THOUSAND;
    int file = index % THOUSAND;
    return target
        + "/"
        + dir / THOUSAND
        + "/"
        + dir % THOUSAND
        + "/"
        + name(file % CREATING_THREADS, file / CREATING_THREADS);
  }

  private static String name(int thread, int count) {
    return "file-" + thread + "-" + count;
  }

  /// Creates and fills the directory `target`.
  void fill(BenchRun run, String target) throws IOException, InterruptedException {
    FileSystem files = run.files();
    int dirs = count / THOUSAND;
    files.createDirectory(target, 0755);
    for (int million = 0; million * THOUSAND < dirs; million++) {
      files.createDirectory(target + "/" + million, 0755);
    }
    String original = run.resolve("original");
    files.createDirectory(original, 0755);
    run.phase(
        "fill_prepare",
        new Phase.Limits(CREATING_THREADS, MAX_SECONDS, THOUSAND / CREATING_THREADS),
        0,
        (t, i) -> {
          files.create(original + "/" + name(t, i), CreateOptions.defaults()).close();
          return true;
        });
    run.phase(
        "fill_1000",
        new Phase.Limits(CLONING_THREADS, MAX_SECONDS, dirs),
        0,
        (t, i) -> {
          int dir = i * CLONING_THREADS + t;
          if (dir < dirs) {
            String clone = target + "/" + dir / THOUSAND + "/" + dir % THOUSAND;
            files.cloneTree(original, clone, /* exact= */ false);
          }
          return dir < dirs;
        });
    run.remove("original");
  }
}
