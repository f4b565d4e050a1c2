package io.skerry.hadoop;

import io.skerry.example.ParquetSum;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.statistics.IOStatisticsSupport;
import org.apache.hadoop.fs.statistics.StreamStatisticNames;

/// Runs the Parquet jobs, then prints their output and whether vectored reads were used. Usage:
/// `ParquetClient DIR`.
final class ParquetClient {
  private static final int LINES = 200_000;

  private ParquetClient() {}

  public static void main(String[] arguments) throws Exception {
    String dir = arguments[0];
    FileSystem files = FileSystem.get(URI.create(dir), new Configuration());
    files.delete(new Path(dir), true);
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < LINES; i++) {
      lines.append(i % 3 == 0 ? "fizz " : "plain ").append(i).append('\n');
    }
    try (FSDataOutputStream out = files.create(new Path(dir, "in"))) {
      out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    }
    ParquetSum.main(new String[] {dir + "/in", dir + "/parquet", dir + "/out"});
    try (FSDataInputStream in = files.open(new Path(dir, "out/part-r-00000"))) {
      System.out.print(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
    Long vectored =
        IOStatisticsSupport.retrieveIOStatistics(files)
            .counters()
            .getOrDefault(StreamStatisticNames.STREAM_READ_VECTORED_OPERATIONS, 0L);
    System.out.println("vectored reads: " + (vectored > 0));
    System.out.println("owner: " + files.getFileStatus(new Path(dir)).getOwner());
    files.delete(new Path(dir), true);
  }
}
