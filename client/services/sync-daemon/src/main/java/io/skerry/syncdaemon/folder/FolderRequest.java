package io.skerry.syncdaemon.folder;

import io.skerry.sync.Conflict;
import io.skerry.sync.Problem;
import io.skerry.sync.SyncReport;
import io.skerry.sync.folder.FolderSync;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A command for an open folder, with the wire format of the command and of its result.
sealed interface FolderRequest<T> {
  T execute(FolderSync folder) throws IOException;

  void write(DataOutput out) throws IOException;

  void writeResult(T result, DataOutput out) throws IOException;

  T readResult(DataInput in) throws IOException;

  /// Reverses [#write].
  static FolderRequest<?> read(DataInput in) throws IOException {
    String name = in.readUTF();
    return switch (name) {
      case ListConflicts.NAME -> new ListConflicts();
      case Resolve.NAME -> new Resolve(in.readUTF(), Conflict.Choice.valueOf(in.readUTF()));
      case Decide.NAME -> new Decide(in.readBoolean());
      default -> throw new IOException("unknown request: " + name);
    };
  }

  /// Calls [FolderSync#conflicts].
  record ListConflicts() implements FolderRequest<List<Conflict>> {
    private static final String NAME = "conflicts";

    @Override
    public List<Conflict> execute(FolderSync folder) throws IOException {
      return folder.conflicts();
    }

    @Override
    public void write(DataOutput out) throws IOException {
      out.writeUTF(NAME);
    }

    @Override
    public void writeResult(List<Conflict> conflicts, DataOutput out) throws IOException {
      out.writeInt(conflicts.size());
      for (Conflict conflict : conflicts) {
        out.writeUTF(conflict.path());
        out.writeUTF(conflict.copy().orElse(""));
        out.writeBoolean(conflict.copyIsLocal());
      }
    }

    @Override
    public List<Conflict> readResult(DataInput in) throws IOException {
      List<Conflict> conflicts = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        conflicts.add(
            new Conflict(
                in.readUTF(),
                Optional.of(in.readUTF()).filter(copy -> !copy.isEmpty()),
                in.readBoolean()));
      }
      return conflicts;
    }
  }

  /// Calls [FolderSync#resolve]. The result is always true.
  record Resolve(String path, Conflict.Choice choice) implements FolderRequest<Boolean> {
    private static final String NAME = "resolve";

    @Override
    public Boolean execute(FolderSync folder) throws IOException {
      folder.resolve(path, choice);
      return true;
    }

    @Override
    public void write(DataOutput out) throws IOException {
      out.writeUTF(NAME);
      out.writeUTF(path);
      out.writeUTF(choice.name());
    }

    @Override
    public void writeResult(Boolean result, DataOutput out) {}

    @Override
    public Boolean readResult(DataInput in) {
      return true;
    }
  }

  /// Calls [FolderSync#restoreDeletions] or [FolderSync#confirm].
  record Decide(boolean restore) implements FolderRequest<SyncReport> {
    private static final String NAME = "decide";

    @Override
    public SyncReport execute(FolderSync folder) throws IOException {
      return restore ? folder.restoreDeletions() : folder.confirm();
    }

    @Override
    public void write(DataOutput out) throws IOException {
      out.writeUTF(NAME);
      out.writeBoolean(restore);
    }

    @Override
    public void writeResult(SyncReport report, DataOutput out) throws IOException {
      writeTotals(report.uploaded(), out);
      writeTotals(report.downloaded(), out);
      out.writeLong(report.conflicts());
      out.writeLong(report.merged());
      out.writeLong(report.ignored());
      out.writeInt(report.problems().size());
      for (Problem problem : report.problems()) {
        out.writeUTF(problem.path());
        out.writeUTF(problem.kind().name());
        out.writeUTF(problem.message());
        out.writeLong(problem.bytes());
      }
    }

    private static void writeTotals(SyncReport.Totals totals, DataOutput out) throws IOException {
      out.writeLong(totals.files());
      out.writeLong(totals.bytes());
      out.writeLong(totals.directories());
      out.writeLong(totals.moved());
      out.writeLong(totals.deleted());
      out.writeLong(totals.attributes());
    }

    @Override
    public SyncReport readResult(DataInput in) throws IOException {
      return new SyncReport(
          readTotals(in),
          readTotals(in),
          in.readLong(),
          in.readLong(),
          in.readLong(),
          readProblems(in));
    }

    private static SyncReport.Totals readTotals(DataInput in) throws IOException {
      return new SyncReport.Totals(
          in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }

    private static List<Problem> readProblems(DataInput in) throws IOException {
      List<Problem> problems = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        problems.add(
            new Problem(
                in.readUTF(), Problem.Kind.valueOf(in.readUTF()), in.readUTF(), in.readLong()));
      }
      return problems;
    }
  }
}
